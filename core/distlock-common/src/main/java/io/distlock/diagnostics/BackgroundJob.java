package io.distlock.diagnostics;

import io.distlock.concurrent.Stages;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Reports work that has no caller once it keeps failing: with one WARN, and through {@link #warning} until it succeeds. Thread-safe. */
public final class BackgroundJob {

    private static final int FAILURES_BEFORE_WARNING = 3;

    private final Logger log;
    private final String problem;
    private final int failuresBeforeWarning;
    private int failures; // this and the next field are guarded by this
    private @Nullable String warning;

    private BackgroundJob(Logger log, String problem, int failuresBeforeWarning) {
        this.log = log;
        this.problem = problem;
        this.failuresBeforeWarning = failuresBeforeWarning;
    }

    /**
     * Creates a job that runs every few seconds, so that a single failure is not worth a warning.
     *
     * @param problem what fails, and the consequence
     */
    public static BackgroundJob frequent(Logger log, String problem) {
        return new BackgroundJob(log, problem, FAILURES_BEFORE_WARNING);
    }

    /** As {@link #frequent}, for a job that runs so rarely that its first failure is reported. */
    public static BackgroundJob rare(Logger log, String problem) {
        return new BackgroundJob(log, problem, 1);
    }

    public synchronized void succeeded() {
        failures = 0;
        warning = null;
    }

    /**
     * Records a failed run.
     *
     * @param cause one printable line
     */
    public synchronized void failed(String cause) {
        String message = problem + ": " + cause;
        log.debug(message);
        if (warning == null) {
            if (++failures < failuresBeforeWarning) {
                return;
            }
            log.warn(message);
        }
        warning = message;
    }

    /** Records a failed run with the message of its exception, which is logged in full at DEBUG level. */
    public void failed(Throwable failure) {
        Throwable cause = Stages.cause(failure);
        log.debug(problem, cause);
        failed(String.valueOf(cause.getMessage()).replaceAll("\\s+", " "));
    }

    /** Returns the problem and its latest cause while the job keeps failing. */
    public synchronized Optional<String> warning() {
        return Optional.ofNullable(warning);
    }
}
