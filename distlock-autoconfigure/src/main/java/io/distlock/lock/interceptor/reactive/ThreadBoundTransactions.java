package io.distlock.lock.interceptor.reactive;

import io.distlock.lock.LockContext;
import io.distlock.lock.LockHandle;
import io.distlock.lock.interceptor.call.JointRelease;
import io.distlock.spring.ActiveSynchronizations;
import io.distlock.spring.DeferredCommit;
import io.distlock.spring.IsolationGuard;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;

/**
 * The JDBC, JPA, JTA and distributed transactions whose threads subscribe to locked work, as {@code block()} and {@code runBlocking} do. Needs Spring's
 * transactions, but not Reactor. Thread-safe.
 */
public final class ThreadBoundTransactions {

    /** By the final subscriber of a pipeline, whose later calls are subscribed on other threads and must reenter the kept locks. */
    private final Map<Object, Transaction> byPipeline = new ConcurrentHashMap<>();

    /** Lets a blocking call reenter the locks that the transaction of its thread keeps for earlier subscriptions. */
    public void bindKeptLocks() {
        Transaction transaction = byPipeline.isEmpty() || !DeferredCommit.isTransactionActive() ? null : registered();
        if (transaction != null) {
            transaction.enterThread();
        }
    }

    /** The transaction of the calling thread, or else the one in which the pipeline made an earlier call. */
    EnclosingTransaction current(Supplier<Object> pipeline) {
        if (!DeferredCommit.isTransactionActive()) {
            Transaction earlier = byPipeline.isEmpty() ? null : byPipeline.get(pipeline.get());
            return earlier == null ? EnclosingTransaction.NONE : earlier;
        }
        Transaction transaction = registered();
        if (transaction == null) {
            transaction = new Transaction(byPipeline);
            DeferredCommit.register(transaction);
        }
        transaction.add(pipeline.get());
        return transaction;
    }

    private static @Nullable Transaction registered() {
        return ActiveSynchronizations.find(Transaction.class, any -> true);
    }

    /**
     * Registered at the subscription, because the lock can arrive on another thread. For the same reason, it binds its locks to its own
     * thread only when that thread needs them. Closed by a manager whose transaction completes on another thread.
     */
    private static final class Transaction
            implements EnclosingTransaction, TransactionSynchronization, IsolationGuard, AutoCloseable {

        private final Map<Object, Transaction> byPipeline;
        private final TransactionLocks locks = new TransactionLocks();

        // confined to the thread of the transaction
        private final List<Object> pipelines = new ArrayList<>();
        private final Deque<LockContext.Scope> scopes = new ArrayDeque<>();

        private final List<JointRelease> releases = new ArrayList<>(); // guarded by this
        private boolean ended; // guarded by this

        Transaction(Map<Object, Transaction> byPipeline) {
            this.byPipeline = byPipeline;
        }

        void add(Object pipeline) {
            if (!equals(byPipeline.put(pipeline, this))) {
                pipelines.add(pipeline);
            }
        }

        @Override
        public TransactionLocks locks() {
            return locks;
        }

        @Override
        public synchronized void keep(JointRelease release, TransactionLocks.Turn turn) {
            if (!ended) {
                release.transactionBegun();
                releases.add(release);
                turn.keep(release.lock().handle());
            }
        }

        @Override
        public void enterThread() {
            for (LockHandle handle : locks.idle()) {
                if (!LockContext.current().handles(handle.key()).contains(handle)) {
                    scopes.push(handle.bind());
                }
            }
        }

        @Override
        public void suspend() {
            enterThread();
        }

        /** The listeners that check and fence locks before a commit find them on the thread. */
        @Override
        public void beforeCommit(boolean readOnly) {
            enterThread();
        }

        /** Callbacks after a rollback may reenter the locks. */
        @Override
        public void beforeCompletion() {
            enterThread();
        }

        @Override
        public void close() {
            while (!scopes.isEmpty()) {
                scopes.pop().close();
            }
        }

        @Override
        public void afterCompletion(int status) {
            close();
            pipelines.forEach(pipeline -> byPipeline.remove(pipeline, this));
            List<JointRelease> kept;
            synchronized (this) {
                ended = true;
                kept = List.copyOf(releases);
            }
            for (JointRelease release : kept) {
                locks.remove(release.lock().handle());
                release.transactionEnded();
            }
        }
    }
}
