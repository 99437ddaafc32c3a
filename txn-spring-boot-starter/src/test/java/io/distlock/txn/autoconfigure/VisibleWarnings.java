package io.distlock.txn.autoconfigure;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/** Enables the starter's warnings for a test that captures its output. The logging configuration of the tests turns them off. */
public final class VisibleWarnings implements BeforeEachCallback, AfterEachCallback {

    @Override
    public void beforeEach(ExtensionContext context) {
        starter().setLevel(Level.WARN);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        starter().setLevel(null);
    }

    private static Logger starter() {
        return (Logger) LoggerFactory.getLogger(VisibleWarnings.class.getPackageName());
    }
}
