package io.distlock.behavior;

import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

/** Polls on the calling thread. The limit allows for applications that start on a very busy machine. */
final class Wait {

    static final Duration LIMIT = TestTimeout.LIMIT.multipliedBy(2);

    private Wait() {}

    static void until(String goal, Callable<Boolean> condition) {
        until(goal, condition, Boolean::booleanValue);
    }

    static <T> T until(String goal, Callable<T> query, Predicate<T> condition) {
        return await(goal)
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(25))
                .atMost(LIMIT)
                .until(query, condition);
    }
}
