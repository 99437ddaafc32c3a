package io.distlock.lock.interceptor.call;

import io.distlock.spring.DeferredCommit;
import io.distlock.spring.IsolationGuard;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Keeps the locks of a thread until the transaction that is ending there has completed. Compared by identity: a distributed transaction holds
 * one for each local transaction, and Spring drops equal ones. Until it completes, its {@link RetainedLocks} guards it.
 */
public final class Completion implements TransactionSynchronization, IsolationGuard {

    private final List<AnnotatedLock> locks = new ArrayList<>();
    private final boolean isReadOnly;
    private final @Nullable RetainedLocks retained;

    /** The distributed transaction that can take it over. */
    private final @Nullable DeferredCommit heir;

    /** Null once {@link #outcome} no longer needs it, so that its resources can be collected. */
    private @Nullable TransactionExecution transaction;

    private long number;

    private Completion(TransactionExecution transaction, @Nullable RetainedLocks retained) {
        this.transaction = retained == null ? null : transaction;
        this.isReadOnly = transaction.isReadOnly();
        this.retained = retained;
        this.heir = this.transaction instanceof DefaultTransactionStatus status && status.isNewSynchronization()
                ? DeferredCommit.joining()
                        .filter(commit -> commit.defers(status))
                        .orElse(null)
                : null;
    }

    /** Does nothing unless the thread has locks and synchronization. */
    public static void register(TransactionExecution transaction, AnnotatedLocks annotatedLocks) {
        List<AnnotatedLock> locks = annotatedLocks.exceptIdle();
        RetainedLocks retained = annotatedLocks.withIdle();
        if ((!locks.isEmpty() || retained != null) && TransactionSynchronizationManager.isSynchronizationActive()) {
            Completion completion = new Completion(transaction, retained);
            TransactionSynchronizationManager.registerSynchronization(completion);
            locks.forEach(completion::keep);
            if (retained != null) {
                completion.number = retained.skippedBy(completion);
            }
        }
    }

    void keep(AnnotatedLock lock) {
        locks.add(lock);
        lock.completionPending();
    }

    /** Equal for pending completions that one distributed transaction has taken over, as the end of their own transaction proves. */
    Object outcome() {
        if (transaction != null && transaction.isCompleted()) {
            transaction = null;
        }
        return heir != null && transaction == null ? List.of(heir, isReadOnly) : this;
    }

    @Override
    public void afterCompletion(int status) {
        boolean hasWritten = status == STATUS_COMMITTED && !isReadOnly;
        if (retained != null) {
            retained.completed(number, hasWritten);
        }
        if (hasWritten) {
            locks.forEach(AnnotatedLock::written);
        }
        locks.forEach(lock -> lock.transactionEnded(status == STATUS_ROLLED_BACK));
        locks.forEach(AnnotatedLock::completed);
    }
}
