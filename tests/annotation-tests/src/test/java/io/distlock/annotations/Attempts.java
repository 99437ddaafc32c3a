package io.distlock.annotations;

import java.util.concurrent.atomic.AtomicInteger;

/** Builds the body of a retried method. */
final class Attempts {

    private Attempts() {}

    /** Each call runs the next step, and further calls repeat the last one. */
    static Runnable inTurn(Runnable... steps) {
        AtomicInteger calls = new AtomicInteger();
        return () -> steps[Math.min(calls.getAndIncrement(), steps.length - 1)].run();
    }

    static Runnable failingAfter(Runnable work) {
        return () -> {
            work.run();
            throw new IllegalStateException("declined");
        };
    }
}
