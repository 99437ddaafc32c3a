package io.distlock.txn.autoconfigure.joined;

import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator.Scope;
import io.distlock.txn.autoconfigure.synchronization.SynchronizationKind;
import io.distlock.txn.autoconfigure.synchronization.Synchronizations;
import io.distlock.txn.xa.JoinedWork;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Tracks the transactions that the application's own managers run inside one distributed transaction. A joined one commits into the branch
 * of its database, and its after-callbacks wait for the outcome. Confined to the thread of the distributed transaction.
 */
final class LocalTransactions {

    private enum Kind {
        /** A {@code @DistributedTransaction} method. */
        DISTRIBUTED,
        /** The handler of an incoming call, which runs without synchronization. */
        HANDLER,
        JOINED,
        INDEPENDENT
    }

    /** @param status null for a handler */
    private record Level(Kind kind, @Nullable DefaultTransactionStatus status, @Nullable JoinedScope scope) {

        boolean isCompleted() {
            return status != null && status.isCompleted();
        }

        boolean ownsSynchronization() {
            return status == null || status.isNewSynchronization();
        }
    }

    private static final boolean HAS_JPA = Stream.of(
                    "org.springframework.orm.jpa.EntityManagerHolder", "jakarta.persistence.EntityManager")
            .allMatch(type -> ClassUtils.isPresent(type, LocalTransactions.class.getClassLoader()));

    private final Transaction transaction;
    private final JoinedWork work;
    private final DeferredCallbacks callbacks;
    private final JoinedWarnings warnings;
    private final BooleanSupplier acceptsWork;

    /** The innermost comes first. Spring reports the end of some levels to no method, so completed ones are removed on access. */
    private final Deque<Level> levels = new ArrayDeque<>();

    /** The transaction whose manager is obtaining its connection. */
    private @Nullable Kind beginning;

    LocalTransactions(
            Transaction transaction,
            JoinedWork work,
            DeferredCallbacks callbacks,
            JoinedWarnings warnings,
            BooleanSupplier acceptsWork) {
        this.transaction = transaction;
        this.work = work;
        this.callbacks = callbacks;
        this.warnings = warnings;
        this.acceptsWork = acceptsWork;
    }

    boolean isJoining() {
        return !isIndependent() && acceptsWork.getAsBoolean();
    }

    boolean isIndependent() {
        Level innermost = levels().peek();
        return beginning == Kind.INDEPENDENT || (innermost != null && innermost.kind() == Kind.INDEPENDENT);
    }

    boolean isJoined(TransactionExecution execution) {
        return scopeOf(execution).isPresent();
    }

    /** Whether the active synchronization is that of a {@code @DistributedTransaction} method, with no local transaction inside. */
    boolean isInDistributedMethod() {
        return beginning == null && synchronizationOwner() == Kind.DISTRIBUTED;
    }

    Scope hide() {
        Level handler = new Level(Kind.HANDLER, null, null);
        levels().push(handler);
        return () -> levels().remove(handler);
    }

    void enteredDistributed(DefaultTransactionStatus status) {
        JoinedScope scope = status.isNewTransaction() ? null : JoinedScope.withoutCommit(transaction, work, callbacks);
        levels().push(new Level(Kind.DISTRIBUTED, status, scope));
    }

    /** A manager is about to look for its transaction, and must not find a persistence context that was used outside of one. */
    void beforeLookup() {
        if (HAS_JPA && isInDistributedMethod() && TransactionSynchronizationManager.isSynchronizationActive()) {
            JpaWork.completeContexts();
        }
    }

    /**
     * In a {@code @DistributedTransaction} method, Spring would keep connections and MyBatis sessions until its end, with their route and
     * cached rows. Without their synchronizations, they close after one use, as they do outside any transaction.
     */
    void beforeStatement() {
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            return;
        }
        if (isInDistributedMethod()) {
            Synchronizations.take(one -> SynchronizationKind.of(one).isJdbcSession())
                    .forEach(TransactionSynchronization::suspend);
        } else if (synchronizationOwner() == Kind.HANDLER && isJoining()) {
            warnings.unobservedManager(transaction);
        }
    }

    Scope beginning(TransactionDefinition definition, boolean joins) {
        beginning = kindOf(definition, joins);
        return () -> beginning = null;
    }

    void entered(DefaultTransactionStatus status, TransactionDefinition definition, boolean joins) {
        if (kindOf(definition, joins) == Kind.INDEPENDENT) {
            if (!isIndependent()) {
                callbacks.suspend();
            }
            levels().push(new Level(Kind.INDEPENDENT, status, null));
        } else if (status.isNewTransaction()) {
            levels().push(new Level(Kind.JOINED, status, JoinedScope.of(transaction, work, callbacks, definition)));
        } else if (status.isNewSynchronization()) {
            levels().push(new Level(Kind.JOINED, status, JoinedScope.withoutCommit(transaction, work, callbacks)));
        }
    }

    /** Detects a pool that has no proxy, and a connection that was obtained before the distributed transaction began. */
    void beforeCommit(DefaultTransactionStatus status, String manager) {
        if (isJoined(status)
                && !status.isReadOnly()
                && status.getTransaction() instanceof JdbcTransactionObjectSupport jdbc
                && jdbc.hasConnectionHolder()
                && isForeign(jdbc.getConnectionHolder().getConnection())) {
            warnings.foreignConnection(transaction, manager);
        }
    }

    void committed(DefaultTransactionStatus status, Object manager) {
        scopeOf(status).ifPresent(scope -> {
            if (HAS_JPA && !status.isReadOnly()) {
                JpaWork.cacheEviction(manager).ifPresent(callbacks::defer);
            }
            scope.deferCallbacks();
        });
    }

    private static boolean isForeign(Connection connection) {
        try {
            return !connection.isWrapperFor(JoinedWork.Handle.class);
        } catch (SQLException broken) {
            return false; // its commit fails too
        }
    }

    private Kind kindOf(TransactionDefinition definition, boolean joins) {
        int propagation = definition.getPropagationBehavior();
        return joins
                        && isJoining()
                        && propagation != TransactionDefinition.PROPAGATION_REQUIRES_NEW
                        && propagation != TransactionDefinition.PROPAGATION_NOT_SUPPORTED
                ? Kind.JOINED
                : Kind.INDEPENDENT;
    }

    private Optional<JoinedScope> scopeOf(TransactionExecution execution) {
        return levels().stream()
                .filter(level -> level.kind() == Kind.JOINED && execution.equals(level.status()))
                .findFirst()
                .map(Level::scope);
    }

    private @Nullable Kind synchronizationOwner() {
        for (Level level : levels()) {
            if (level.ownsSynchronization()) {
                return level.kind();
            }
        }
        return null;
    }

    private Deque<Level> levels() {
        while (!levels.isEmpty() && levels.element().isCompleted()) {
            Kind ended = levels.pop().kind();
            if (ended == Kind.INDEPENDENT
                    && (levels.isEmpty() || levels.element().kind() != Kind.INDEPENDENT)) {
                callbacks.resume();
            }
        }
        return levels;
    }
}
