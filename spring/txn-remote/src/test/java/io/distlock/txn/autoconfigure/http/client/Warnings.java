package io.distlock.txn.autoconfigure.http.client;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.distlock.txn.autoconfigure.http.BranchCaller;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Collects the warnings about remote calls until it is closed. */
final class Warnings extends AppenderBase<ILoggingEvent> implements AutoCloseable {

    private final List<Logger> loggers = Stream.of(BranchCaller.class.getPackageName(), "io.distlock.problems.calls")
            .map(name -> (Logger) LoggerFactory.getLogger(name))
            .toList();
    private final StringBuilder text = new StringBuilder();

    Warnings() {
        start();
        for (Logger logger : loggers) {
            logger.setLevel(Level.WARN);
            logger.setAdditive(false);
            logger.addAppender(this);
        }
    }

    synchronized String text() {
        return text.toString();
    }

    @Override
    protected synchronized void append(ILoggingEvent event) {
        text.append(event.getFormattedMessage()).append('\n');
    }

    @Override
    public void close() {
        for (Logger logger : loggers) {
            logger.detachAppender(this);
            logger.setAdditive(true);
            logger.setLevel(null);
        }
    }
}
