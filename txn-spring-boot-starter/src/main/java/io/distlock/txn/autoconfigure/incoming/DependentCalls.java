package io.distlock.txn.autoconfigure.incoming;

import io.distlock.spring.settings.StrictMode;
import io.distlock.txn.autoconfigure.ServiceList;
import io.distlock.txn.engine.DatabaseWrites;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.core.env.Environment;

/**
 * Reports calls that cannot see writes on which they may depend. Correct programs can make such calls, so only {@code
 * distlock.txn.services} rejects them, and {@code distlock.strict} alone does not. Thread-safe.
 */
public final class DependentCalls implements DatabaseWrites.Policy {

    private static final Log logger = LogFactory.getLog(DependentCalls.class);

    private final String service;
    private final StrictMode lenient = new StrictMode(false);
    private final StrictMode configured;

    public DependentCalls(String service, Environment environment) {
        StrictMode atomicity = ServiceList.atomicity(environment);
        this.service = service;
        this.configured = ServiceList.areListed(environment) && atomicity.isEnabled() ? atomicity : lenient;
    }

    @Override
    public String service() {
        return service;
    }

    @Override
    public boolean rejects() {
        return configured.isEnabled();
    }

    @Override
    public void report(String problem, String remedy, boolean initiatorRejects) {
        (initiatorRejects ? configured : lenient).report(logger, problem, remedy);
    }
}
