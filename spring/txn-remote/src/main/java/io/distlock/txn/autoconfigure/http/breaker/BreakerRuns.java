package io.distlock.txn.autoconfigure.http.breaker;

import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionRolledBackException;
import io.distlock.txn.autoconfigure.http.BranchCaller;
import io.distlock.txn.autoconfigure.http.CallOrigin;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Ties the executions of circuit breakers to the transaction of the calling thread. Thread-safe. */
public final class BreakerRuns {

    private final BranchCaller caller;

    @SuppressWarnings("ThreadLocalUsage") // one for each application context
    private final ThreadLocal<@Nullable Boolean> exempt = new ThreadLocal<>();

    BreakerRuns(BranchCaller caller) {
        this.caller = caller;
    }

    /** Declares that the next breaker on this thread guards no participant, so that its fallback does not cause a rollback. */
    public TransactionCoordinator.Scope exemptNext() {
        exempt.set(true);
        return exempt::remove;
    }

    /** Empty outside a transaction. Without targets, a fallback cannot hide a call to a participant, so it causes no rollback. */
    Optional<Run> begin(String breaker) {
        boolean rollsBack = exempt.get() == null && caller.hasTargets();
        exempt.remove();
        return caller.origin().map(origin -> new Run(breaker, origin, rollsBack));
    }

    /** One execution of a breaker in a transaction. Thread-safe. */
    final class Run {

        private final String breaker;
        private final CallOrigin origin;
        private final boolean rollsBack;
        private final Thread thread = Thread.currentThread();
        private final AtomicReference<Progress> progress = new AtomicReference<>(Progress.PENDING);

        private Run(String breaker, CallOrigin origin, boolean rollsBack) {
            this.breaker = breaker;
            this.origin = origin;
            this.rollsBack = rollsBack;
        }

        /** Runs the guarded work, on whichever thread the breaker chose. */
        <T extends @Nullable Object> T execute(Supplier<T> work) {
            started();
            try (TransactionCoordinator.Scope carried =
                    Thread.currentThread().equals(thread) ? () -> {} : caller.carry(origin)) {
                return work.get();
            } catch (RuntimeException e) {
                failed();
                throw e;
            }
        }

        void started() {
            if (progress.getAndSet(Progress.STARTED) == Progress.ABANDONED && rollsBack) {
                throw new CancellationException(
                        "Circuit breaker '%s' has already used its fallback".formatted(breaker));
            }
        }

        void failed() {
            progress.set(Progress.FAILED);
        }

        /** If the work itself failed, its branch has already decided whether the transaction can still commit. */
        void fallingBack(Throwable cause) {
            boolean mustRollBack =
                    switch (progress.getAndSet(Progress.ABANDONED)) {
                        case STARTED -> true; // a timeout: the call may yet succeed, in addition to the fallback
                        case PENDING, ABANDONED -> !origin.isOptional();
                        case FAILED -> cause instanceof TimeoutException; // the breaker interrupted it
                    };
            if (rollsBack && mustRollBack) {
                origin.transaction()
                        .setRollbackOnly(new TransactionRolledBackException(
                                "Circuit breaker '%s' rejected or abandoned a call, which a fallback cannot replace in a transaction: %s"
                                        .formatted(breaker, cause),
                                cause));
            }
        }
    }

    private enum Progress {
        PENDING,
        STARTED,
        FAILED,
        ABANDONED
    }
}
