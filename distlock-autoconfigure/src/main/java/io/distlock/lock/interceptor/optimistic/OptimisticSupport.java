package io.distlock.lock.interceptor.optimistic;

import io.distlock.lock.engine.VersionRuntime;
import io.distlock.lock.interceptor.session.SessionCaches;

/** What the advice needs for optimistic locks. */
public record OptimisticSupport(
        VersionManagers managers,
        ConflictRetries retries,
        VersionRuntime runtime,
        SessionCaches sessions,
        RetryQueues queues) {

    /** Real time, and our own retries. */
    public static OptimisticSupport of(VersionManagers managers, SessionCaches sessions) {
        VersionRuntime runtime = VersionRuntime.system();
        return new OptimisticSupport(
                managers, ConflictRetries.jittered(runtime.random()), runtime, sessions, new RetryQueues());
    }

    /** The same, with other retries. */
    public OptimisticSupport withRetries(ConflictRetries other) {
        return new OptimisticSupport(managers, other, runtime, sessions, queues);
    }
}
