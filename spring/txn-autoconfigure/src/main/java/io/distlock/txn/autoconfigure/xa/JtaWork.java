package io.distlock.txn.autoconfigure.xa;

import io.distlock.diagnostics.Problems;
import io.distlock.txn.autoconfigure.database.HibernateSessions;
import io.distlock.txn.autoconfigure.manager.ConnectionWork;
import io.distlock.txn.autoconfigure.manager.IncomingCall;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.conflict.RowChanges;
import io.distlock.txn.engine.AdoptingTransaction;
import io.distlock.txn.xa.XaTransaction;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Connects the JTA view of a distributed transaction with Spring's, once a resource has asked for it. Confined to its thread. */
final class JtaWork implements ConnectionWork {

    private final XaTransaction transaction;
    private final FlushFailures flushFailures;

    /** Present in an incoming call, if the application has JPA. */
    private final Optional<PersistenceContexts> contexts;

    private Runnable resumeSessions = () -> {};
    private @Nullable DataAccessException flushFailure;

    JtaWork(XaTransaction transaction, FlushFailures flushFailures, JtaSecondLevelCaches caches, Problems problems) {
        this.transaction = transaction;
        if (HibernateSessions.HAS_JPA) {
            ThreadTransaction.current().ifPresent(caches::track);
        }
        this.flushFailures = flushFailures;
        this.contexts = HibernateSessions.HAS_JPA && transaction.transaction() instanceof IncomingCall
                ? Optional.of(new PersistenceContexts(problems))
                : Optional.empty();
    }

    /** XA sessions stay with their branch: each transaction has its own. */
    @Override
    public void suspend() {
        if (contexts.isPresent()) {
            resumeSessions = PersistenceContexts.suspendOpenInView();
        }
    }

    @Override
    public void resume() {
        resumeSessions.run();
    }

    @Override
    public boolean takesEntities() {
        return true;
    }

    /** A call that only reads has a branch too. It must not write an outcome marker, because its database may be a replica. */
    @Override
    public boolean hasUncommittedWrites(boolean hasBranches) {
        if (transaction.transaction() instanceof IncomingCall call && call instanceof AdoptingTransaction adopting) {
            return adopting.writes().hasWritten();
        }
        return hasBranches || transaction.hasConnections();
    }

    /** Each connection has a branch, even if it only reads. */
    @Override
    public int otherBranches(AdoptingTransaction distributed) {
        int branches =
                distributed.pendingBranches() + (distributed.localBranch().isPresent() ? 1 : 0);
        return branches - (int) transaction.connectionCount();
    }

    @Override
    public RowChanges.Count rowChanges() {
        return transaction.rowChanges();
    }

    @Override
    public int useCount() {
        return transaction.changeCount();
    }

    @Override
    public int hiddenWriteCount() {
        return transaction.hiddenWriteCount();
    }

    @Override
    public boolean isUndone() {
        return transaction.areWritesUndone();
    }

    @Override
    public void beforeCalledMethod(boolean readOnly) {
        contexts.ifPresent(jpa -> jpa.beforeMethod(readOnly));
    }

    @Override
    public int writeCount() {
        return transaction.writeCount();
    }

    @Override
    public void flushCalledMethod() {
        contexts.ifPresent(jpa -> jpa.flush());
    }

    @Override
    public void afterCalledMethod() {
        contexts.ifPresent(jpa -> jpa.afterMethod());
    }

    @Override
    public void beforeVote(boolean canCommit) {
        contexts.ifPresent(jpa -> {
            if (canCommit) {
                jpa.beforeVote();
            }
            jpa.forgetClosed();
        });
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
