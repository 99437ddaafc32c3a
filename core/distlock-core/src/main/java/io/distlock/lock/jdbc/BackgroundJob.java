package io.distlock.lock.jdbc;

import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Reports work that has no caller once it keeps failing: with one WARN, and among the store's warnings until it succeeds. Thread-safe. */
final class BackgroundJob {

    private static final int FAILURES_BEFORE_WARNING = 3;

    private final Logger log;
    private final String problem;
    private int failures; // this and the next field are guarded by this
    private @Nullable String warning;

    /** @param problem what fails, and the consequence */
    BackgroundJob(Logger log, String problem) {
        this.log = log;
        this.problem = problem;
    }

    synchronized void succeeded() {
        failures = 0;
        warning = null;
    }

    synchronized void failed(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        String message = problem + ": " + String.valueOf(cause.getMessage()).replaceAll("\\s+", " ");
        log.debug(message, cause);
        if (warning == null) {
            if (++failures < FAILURES_BEFORE_WARNING) {
                return;
            }
            log.warn(message);
        }
        warning = message;
    }

    synchronized Optional<String> warning() {
        return Optional.ofNullable(warning);
    }
}
