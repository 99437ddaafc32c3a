package io.distlock.txn.autoconfigure.xa;

import io.distlock.txn.Outcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.autoconfigure.incoming.PersistenceContexts;
import io.distlock.txn.autoconfigure.manager.IncomingCall;
import io.distlock.txn.autoconfigure.manager.JoinedResource;
import io.distlock.txn.autoconfigure.manager.LockWaitLimit;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.spi.DecisionLog;
import io.distlock.txn.spi.LocalBranch;
import io.distlock.txn.xa.TransactionContext;
import io.distlock.txn.xa.XaTransaction;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Transactions as Spring binds them to threads: those of {@code @DistributedTransaction} are those of JTA, and the other way round.
 * Thread-safe.
 */
final class SpringTransactionContext implements TransactionContext {

    private static final boolean HAS_JPA = Stream.of(
                    "org.springframework.orm.jpa.EntityManagerHolder", "jakarta.persistence.EntityManager")
            .allMatch(type -> ClassUtils.isPresent(type, SpringTransactionContext.class.getClassLoader()));

    private final TransactionEngines engines;
    private final LockWaitLimit lockWait;
    private final FlushFailures flushFailures;

    SpringTransactionContext(TransactionEngines engines, LockWaitLimit lockWait, FlushFailures flushFailures) {
        this.flushFailures = flushFailures;
        this.engines = engines;
        this.lockWait = lockWait;
    }

    @Override
    public Optional<Transaction> current() {
        Optional<ThreadTransaction> managed = ThreadTransaction.current();
        return managed.isPresent()
                ? Optional.of(managed.get().transaction())
                : engines.started().stream()
                        .flatMap(engine -> engine.engine().current().stream())
                        .findFirst();
    }

    @Override
    public Transaction begin(TransactionOptions options) {
        return ThreadTransaction.begin(engines.engine(""), options).transaction();
    }

    /** What flushes to a resource that joined comes before its vote, and what waits for the outcome comes after it. */
    @Override
    public void seen(XaTransaction transaction) {
        lockWait.of(transaction.transaction().id()).ifPresent(transaction::limitLockWaitsAcrossServices);
        managed(transaction.transaction())
                .ifPresent(
                        managed -> managed.joined(XaTransaction.class, () -> new Joined(transaction, flushFailures)));
    }

    @Override
    public Suspended suspend(Transaction transaction) {
        ThreadTransaction managed = managed(transaction)
                .orElseThrow(() -> new IllegalStateException(
                        "Transaction %s was not bound to this thread by Spring or JTA".formatted(transaction.id())));
        managed.suspend();
        return managed::resume;
    }

    @Override
    public Outcome end(XaTransaction transaction, boolean commit) {
        Optional<ThreadTransaction> managed = managed(transaction.transaction());
        if (managed.isEmpty()) {
            if (commit) {
                transaction.beforeCompletion();
            }
            Outcome outcome = commit
                    ? transaction.transaction().commit()
                    : transaction.transaction().rollback();
            transaction.ended();
            return outcome;
        }
        try {
            return managed.get().end(commit);
        } catch (RuntimeException e) {
            transaction.transaction().setRollbackOnly(e); // could not be flushed
            return managed.get().end(false);
        } finally {
            managed.get().leave();
        }
    }

    @Override
    public boolean tellsTheEndOf(Transaction transaction) {
        return managed(transaction).isPresent();
    }

    @Override
    public Optional<DecisionLog> log(Transaction transaction) {
        return managed(transaction).filter(ThreadTransaction::isCoordinated).map(managed -> managed.engine()
                .log());
    }

    @Override
    public void enlist(Transaction transaction, LocalBranch branch) {
        managed(transaction)
                .filter(ThreadTransaction::isCoordinated)
                .orElseThrow(() ->
                        new IllegalStateException("Transaction %s is not of this thread".formatted(transaction.id())))
                .engine()
                .engine()
                .enlist(transaction, branch);
    }

    @Override
    public void later(Runnable task) {
        try {
            engines.engine("").threads().execute(task);
        } catch (RejectedExecutionException | IllegalStateException e) {
            task.run(); // shutting down, or too much to do: better here than never
        }
    }

    private static Optional<ThreadTransaction> managed(Transaction transaction) {
        return ThreadTransaction.current().filter(managed -> managed.transaction() == transaction);
    }

    /** Confined to the thread of its transaction. */
    private static final class Joined implements JoinedResource {

        private final XaTransaction transaction;
        private final FlushFailures flushFailures;
        private Runnable resumeSessions = () -> {};
        private @Nullable DataAccessException flushFailure;

        Joined(XaTransaction transaction, FlushFailures flushFailures) {
            this.transaction = transaction;
            this.flushFailures = flushFailures;
        }

        /** XA sessions stay with their branch: each transaction has its own. */
        @Override
        public void suspend() {
            if (HAS_JPA && transaction.transaction() instanceof IncomingCall) {
                resumeSessions = PersistenceContexts.suspendOpenInView();
            }
        }

        @Override
        public void resume() {
            resumeSessions.run();
        }

        @Override
        public void flush() {}

        @Override
        public boolean takesEntities() {
            return true;
        }

        /** A failed flush is thrown, so that Spring rolls back and passes it on. An incoming call only votes no. */
        @Override
        public void beforeCompletion() {
            transaction.beforeCompletion(failure -> {
                flushFailure = flushFailures.translate(failure).orElse(null);
                return flushFailure == null ? failure : flushFailure;
            });
            if (flushFailure != null && !(transaction.transaction() instanceof IncomingCall)) {
                throw flushFailure;
            }
        }

        /** An incoming call learns its outcome later, through Spring's synchronizations. */
        @Override
        public void ending() {
            if (transaction.transaction() instanceof IncomingCall call
                    && call.rollbackCause().isEmpty()
                    && TransactionSynchronizationManager.isSynchronizationActive()) {
                transaction.takeSynchronizations().stream()
                        .map(JtaCompletion::of)
                        .forEach(TransactionSynchronizationManager::registerSynchronization);
            }
        }

        /** Until its synchronization completes, a Hibernate session that is open in view joins no other transaction and never flushes. */
        @Override
        public void ended() {
            transaction.completeIfSettled(JtaCompletion::isOfResourceManager);
            transaction.ended();
        }
    }
}
