package io.distlock.lock.interceptor.call;

import io.distlock.lock.LockHandle;
import io.distlock.lock.LockLostException;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockMode;
import io.distlock.lock.OnLost;
import io.distlock.lock.engine.HoldLimit;
import io.distlock.lock.interceptor.operation.LockOperation;
import io.distlock.lock.interceptor.operation.ReturnKind;
import java.util.List;
import java.util.function.Consumer;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

/** The lock of one annotated call, from its grant to its release. Thread-safe. */
public final class AnnotatedLock {

    /** Users configure the logger by this name. */
    private static final Log logger = LogFactory.getLog(AnnotatedLocks.class);

    /**
     * @param manager null for one of the {@link KeptHandles}
     * @param extendsOuter whether a reentered lock must last as long as this one
     */
    record Call(@Nullable LockManager manager, LockOperation operation, boolean extendsOuter) {}

    private final Call call;
    private final LockHandle handle;
    private final AnnotatedLocks annotatedLocks;
    private final long transactionsBefore;

    /** The outer calls whose lock this one has reentered. */
    private final List<AnnotatedLock> reentered;

    /** Whether an outer call released the lock while this one was reentering it. */
    private final boolean missedOuter;

    private final LockUsers users = new LockUsers();
    private final PendingCompletions completions = new PendingCompletions();

    private volatile boolean isRunning;
    private volatile boolean hasBegun;
    private volatile boolean hasTransaction;
    private volatile boolean hasCommitted;
    private volatile boolean hasWritten;
    private volatile boolean hasFailed;
    private volatile boolean isRolledBack;
    private volatile boolean abandoned;

    /** Becomes a user of each outer lock that is still held. */
    AnnotatedLock(Call call, LockHandle handle, List<AnnotatedLock> outers, AnnotatedLocks annotatedLocks) {
        this.call = call;
        this.handle = handle;
        this.annotatedLocks = annotatedLocks;
        this.reentered = outers.stream().filter(outer -> outer.users.add()).toList();
        this.missedOuter = reentered.size() < outers.size() || !handle.isValid();
        this.transactionsBefore = annotatedLocks.transactions().callBegun(isAsynchronous());
    }

    public LockHandle handle() {
        return handle;
    }

    boolean isExclusive() {
        return call.operation().template().mode() != LockMode.READ;
    }

    public boolean failsWhenLost() {
        return call.operation().onLost() != OnLost.NOTIFY;
    }

    public boolean interruptsWhenLost() {
        return call.operation().onLost() == OnLost.INTERRUPT;
    }

    boolean hasMissedOuter() {
        return missedOuter;
    }

    boolean extendsOuter() {
        return call.extendsOuter();
    }

    /** Whether the application has released a lock that does not wait for its transaction. */
    boolean hasEndedEarly() {
        return !extendsOuter() && isReleased(handle);
    }

    /** A loss is not a release. */
    public static boolean isReleased(LockHandle handle) {
        try {
            handle.requireValid();
            return false;
        } catch (LockLostException lost) {
            return false;
        } catch (IllegalStateException released) {
            return true;
        }
    }

    boolean isAsynchronous() {
        return call.operation().returnKind() != ReturnKind.PLAIN;
    }

    boolean isReleased() {
        return users.isEmpty();
    }

    @SuppressWarnings("ReferenceEquality") // a proxy can equal another one
    boolean isOf(@Nullable LockManager manager) {
        return call.manager() == manager;
    }

    /** Whether that other lock is the same one, lasts at least as long, and does at least as much when it is lost. */
    boolean isCoveredBy(AnnotatedLock other) {
        return other.isOf(call.manager())
                && other.handle.keys().containsAll(handle.keys())
                && (other.call.extendsOuter() || !call.extendsOuter())
                && (other.failsWhenLost() || !failsWhenLost());
    }

    /** Throws {@link LockLostException} after a loss, unless the call only asks to be notified. A release by the work itself is no loss. */
    public void requireNotLost() {
        if (!failsWhenLost() || handle.isValid()) {
            return;
        }
        try {
            handle.requireValid();
        } catch (IllegalStateException invalid) {
            if (missedOuter) {
                throw new LockLostException("Lock '%s' was released by the outer call while this call was reentering it"
                        .formatted(handle.key()));
            }
            logger.debug("Lock was released by its own work", invalid);
        }
    }

    /** As {@link #requireNotLost}, and tells the caller if a retry would repeat committed work. */
    public void requireNotLostAtReturn() {
        try {
            requireNotLost();
        } catch (LockLostException lost) {
            if (!hasWritten) {
                throw lost;
            }
            String message = lost.getMessage()
                    + " (a transaction under the lock has already committed, so a retry can repeat its work)";
            throw new LockLostException(message, lost.reason(), lost.getCause());
        }
    }

    /** Returns the exception for a loss that the handle has already reported. */
    public LockLostException lostException() {
        try {
            handle.requireValid();
        } catch (LockLostException lost) {
            return lost;
        } catch (IllegalStateException invalid) {
            logger.debug("Lock was released after its loss was reported", invalid);
        }
        return new LockLostException("Lock '%s' was lost while it was in use".formatted(handle.key()));
    }

    /**
     * Returns the exception of a call whose work has failed. A loss is added to the failure as a suppressed exception, and replaces only the
     * interrupt that it has caused.
     */
    public Throwable explain(Throwable failure, boolean interruptedByLoss) {
        if (failure instanceof LockLostException) {
            return failure;
        }
        try {
            requireNotLost();
            return failure;
        } catch (LockLostException lost) {
            boolean echo = interruptedByLoss && failure instanceof InterruptedException;
            Throwable outer = echo ? lost : failure;
            outer.addSuppressed(echo ? failure : lost);
            return outer;
        }
    }

    public void setRunning(boolean isRunning) {
        this.isRunning = isRunning;
        if (isRunning) {
            hasBegun = true;
        }
    }

    /** Whether the call has proceeded to the method or its inner advice. */
    public boolean hasBegun() {
        return hasBegun;
    }

    void transactionBegun() {
        hasTransaction = true;
    }

    /** Whether a transaction of a database has begun under the lock. */
    public boolean hasTransaction() {
        return hasTransaction;
    }

    boolean isRunning() {
        return isRunning;
    }

    /** The work has thrown an exception. */
    public void failed() {
        hasFailed = true;
    }

    /** The work has returned. If it retries a call whose lock the transaction has kept, that failure no longer counts. */
    public void succeeded() {
        if (!call.operation().holdOnFailure()) {
            reentered.forEach(outer -> outer.hasFailed = false);
        }
    }

    /** A transaction under the lock has ended. The last one counts. */
    public void transactionEnded(boolean rolledBack) {
        isRolledBack = rolledBack;
    }

    /** Work was committed under the lock, which was not lost right before. */
    public void committed() {
        hasCommitted = true;
    }

    /** A transaction that is not read-only has completed with a commit. */
    public void written() {
        hasWritten = true;
    }

    public void setPending(Object commit, boolean isPending) {
        HoldLimit.setPending(handle, commit, isPending);
    }

    public boolean hasCommitted() {
        return hasCommitted;
    }

    /** The call has ended without waiting for its work, which may still commit. */
    void abandon() {
        abandoned = true;
    }

    boolean isAbandoned() {
        return abandoned;
    }

    long transactionsBefore() {
        return transactionsBefore;
    }

    /** Delays the release until {@link #completed}, such as for a transaction that completes after the call. */
    public void completionPending() {
        completions.add();
    }

    public void completed() {
        completions.complete();
    }

    /** As {@link #release}, but not before the transactions that ended under the lock have completed. */
    public void releaseAfterCompletions() {
        runAfterTransactions(this::release);
    }

    /** As {@link #releaseAsync}, but not before the transactions that ended under the lock have completed. */
    void releaseAsyncAfterCompletions() {
        runAfterTransactions(this::releaseAsync);
    }

    private void runAfterTransactions(Runnable release) {
        completions.runAfterAll(() -> annotatedLocks
                .transactions()
                .afterTransactionsOf(this, release, () -> completions.runAfterAll(this::releaseAsync)));
    }

    /** Waits for the store's response, unless a reentrant call still uses the lock. Never throws. */
    public void release() {
        endCall(LockHandle::close);
    }

    /** Does not wait. Never throws. */
    public void releaseAsync() {
        endCall(LockHandle::releaseAsync);
    }

    private void endCall(Consumer<LockHandle> release) {
        if (users.endCall()) {
            removeUser(release);
        }
    }

    private void removeUser(Consumer<LockHandle> release) {
        if (!users.remove()) {
            return;
        }
        try {
            // A repeated call would duplicate what an earlier transaction of a successful call has committed.
            if (!call.operation().holdOnFailure() && (hasFailed || (isRolledBack && (!hasWritten || abandoned)))) {
                HoldLimit.skipMinimum(handle);
            }
            release.accept(handle);
        } catch (RuntimeException e) {
            logger.warn("Lock '%s' could not be released and will expire with its lease".formatted(handle.key()), e);
        } finally {
            // Last, so that a concurrent reentry finds either this entry or an invalid handle.
            annotatedLocks.remove(this);
        }
        reentered.forEach(outer -> outer.removeUser(release));
    }
}
