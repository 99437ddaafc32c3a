package io.distlock.lock.interceptor.call;

import io.distlock.diagnostics.Action;
import io.distlock.diagnostics.BoundedSet;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.LockContext;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockMode;
import io.distlock.lock.LockRequest;
import io.distlock.lock.engine.PlainLockManager;
import io.distlock.spring.DeferredCommit;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.springframework.util.ClassUtils;

/**
 * Reports when an exclusive lock is acquired programmatically inside a writing transaction and released before that
 * transaction ends, or is acquired after a known snapshot.
 * By default it only warns, because the lock may protect something other than the transaction's data. Thread-safe.
 */
public final class EarlyReleaseCheck {

    static final boolean TRANSACTIONS_PRESENT = ClassUtils.isPresent(
            "org.springframework.transaction.support.TransactionSynchronizationManager",
            EarlyReleaseCheck.class.getClassLoader());

    private final Problems problems;

    /** These locks are no longer watched. Names beyond the capacity stay watched. */
    private final BoundedSet<String> reported = new BoundedSet<>(1_000);

    public EarlyReleaseCheck(Problems problems) {
        this.problems = problems;
    }

    boolean rejects() {
        return problems.actionOf(LockProblem.EARLY_RELEASE) == Action.REJECT;
    }

    /** Adds the check to the blocking methods of a manager. Requires Spring's transaction support. */
    public LockManager around(LockManager manager) {
        return new CheckedManager(manager);
    }

    /** Runs the acquisition of an annotated method, whose annotation determines the release time. */
    static <T> T exempt(Supplier<T> acquisition) {
        return TRANSACTIONS_PRESENT ? ProgrammaticLocks.exempt(acquisition) : acquisition.get();
    }

    private void watch(LockRequest request, LockHandle handle) {
        if (ProgrammaticLocks.isChecked()
                && request.release().isEmpty()
                && request.mode() != LockMode.READ
                && !reported.contains(handle.key().name())
                && !isReentrant(request)) {
            if (ProgrammaticLocks.isInWritingTransaction()) {
                ProgrammaticLocks.ofCurrentTransaction(this).add(handle);
            }
            String name = handle.key().name();
            WatchedLocks.untilOutcome(handle, () -> {
                if (!reported.contains(name)) {
                    problems.report(LockProblem.RELEASE_BEFORE_OUTCOME, name);
                }
            });
        }
    }

    /**
     * A request with {@code AFTER_TRANSACTION} gets the stricter check of an annotation instead. One with {@code AFTER_METHOD} declares that
     * it does not protect the transaction's data.
     */
    private void checkSnapshot(LockRequest request) {
        if (ProgrammaticLocks.isChecked()
                && request.release().isEmpty()
                && request.mode() != LockMode.READ
                && !isReentrant(request)) {
            DeferredCommit.joining()
                    .flatMap(commit -> TransactionIsolation.snapshotName(commit.currentSnapshotIsolation()))
                    .ifPresent(level -> problems.report(
                            LockProblem.HANDLE_INSIDE_SNAPSHOT, request.key().name(), level));
        }
    }

    private static boolean isReentrant(LockRequest request) {
        return request.keys().stream()
                .allMatch(key -> LockContext.current().handles(key).stream().anyMatch(LockHandle::isValid));
    }

    void report(String name) {
        problems.report(LockProblem.EARLY_RELEASE, name);
        reported.offer(name);
    }

    private final class CheckedManager implements PlainLockManager {

        private final LockManager delegate;

        CheckedManager(LockManager delegate) {
            this.delegate = delegate;
        }

        @Override
        public Optional<LockHandle> tryAcquire(LockRequest request) {
            checkSnapshot(request);
            Optional<LockHandle> handle = delegate.tryAcquire(request);
            if (handle.isPresent()) {
                watch(request, handle.get());
            }
            return handle;
        }

        @Override
        public boolean isLocked(LockKey key) {
            return delegate.isLocked(key);
        }

        @Override
        public LockHandle acquire(LockRequest request) {
            checkSnapshot(request);
            LockHandle handle = delegate.acquire(request);
            watch(request, handle);
            return handle;
        }

        /** Not checked: the lock is granted on another thread, and semaphores and leader electors use this method too. */
        @Override
        public CompletionStage<LockHandle> acquireAsync(LockRequest request) {
            return delegate.acquireAsync(request);
        }
    }
}
