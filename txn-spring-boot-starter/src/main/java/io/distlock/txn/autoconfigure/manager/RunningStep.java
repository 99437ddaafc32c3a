package io.distlock.txn.autoconfigure.manager;

import io.distlock.txn.TransactionCoordinator.Scope;
import org.jspecify.annotations.Nullable;

/** Marks a thread that works for a {@code @Try} method, whose effects its {@code @Cancel} method undoes. Thread-safe. */
public final class RunningStep {

    private static final ThreadLocal<@Nullable Boolean> ACTIVE = new ThreadLocal<>();

    private RunningStep() {}

    public static boolean isActive() {
        return ACTIVE.get() != null;
    }

    /** Marks this thread until the scope is closed. */
    public static Scope enter() {
        ConnectionWork.current().inspectSynchronizations();
        Scope step = resume(true);
        return () -> {
            ConnectionWork.current().inspectSynchronizations();
            step.close();
        };
    }

    /** Carries the result of {@link #isActive()} from another thread to this one, until the scope is closed. */
    public static Scope resume(boolean active) {
        if (!active || isActive()) {
            return () -> {};
        }
        ACTIVE.set(true);
        return ACTIVE::remove;
    }
}
