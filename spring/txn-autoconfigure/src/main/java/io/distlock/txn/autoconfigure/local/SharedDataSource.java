package io.distlock.txn.autoconfigure.local;

import io.distlock.diagnostics.catalog.LocalProblem;
import io.distlock.txn.autoconfigure.database.HibernateSessions;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.NestedTransactionNotSupportedException;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Relates a manager to the other managers of its data source in a distributed transaction. Spring binds one connection per data source, so a
 * second local transaction would hide or end the first. Confined to a thread.
 */
final class SharedDataSource {

    private static final String IS_ACTIVE = "transactionActive";

    private final LocalTransactionManager manager;
    private final ThreadTransaction distributed;

    SharedDataSource(LocalTransactionManager manager, ThreadTransaction distributed) {
        this.manager = manager;
        this.distributed = distributed;
    }

    /** Makes room for a transaction of this manager on the current route of a routing data source. */
    void endReadsOnOtherRoutes() {
        others().forEach(LocalTransactionBranch::endReadsIfRouteChanged);
    }

    /**
     * Returns the branch that must run the work, because its transaction is open. Independent work stays with this manager, if that can suspend
     * the transaction.
     */
    Optional<LocalTransactionBranch> ownerFor(TransactionDefinition definition) {
        boolean isIndependent = definition.getPropagationBehavior() == TransactionDefinition.PROPAGATION_REQUIRES_NEW;
        for (LocalTransactionBranch other : others()) {
            if (other.hasBegun() && manager.hasResourceOf(other.manager())) {
                return isIndependent ? Optional.empty() : Optional.of(other);
            }
            if (manager.isJdbc() && other.hasBoundConnection()) {
                return Optional.of(other);
            }
        }
        return Optional.empty();
    }

    /**
     * Whether work of this manager belongs to {@code REQUIRES_NEW} or {@code NOT_SUPPORTED} of another.
     *
     * @param hasBegun whether this manager has an open transaction, which stays in use if the other manager cannot suspend it
     */
    boolean isInIndependentWork(boolean hasBegun) {
        return others().stream()
                .anyMatch(other -> other.isBypassed() && (!hasBegun || manager.hasResourceOf(other.manager())));
    }

    /** Whether a manager that does not join, such as one that is not a bean, has begun a transaction inside the distributed one. */
    boolean isInUnobservedTransaction() {
        return TransactionSynchronizationManager.getResource(manager.dataSource()) instanceof ConnectionHolder holder
                && (isActive(holder) || isActive(manager.boundResource()))
                && !distributed.wasBoundBefore(holder)
                && others().stream().noneMatch(other -> other.hasBegun() || other.isBypassed());
    }

    /** The rollback to a JDBC savepoint would leave the changes of a JPA method in the persistence context. */
    void requireNoSavepoint() {
        if (others().stream().anyMatch(other -> other.manager().isJdbc() && other.hasSavepointInOther())) {
            throw LocalProblem.JPA_INSIDE_NESTED.rejection(NestedTransactionNotSupportedException::new, manager.name());
        }
    }

    /** A JPA manager exposes its connection without this mark, so any JDBC manager would adopt and commit it instead of joining. */
    static void markActive(ConnectionHolder holder) {
        new DirectFieldAccessor(holder).setPropertyValue(IS_ACTIVE, true);
    }

    /** The holders of connections and of persistence contexts have the same mark. */
    private static boolean isActive(@Nullable Object holder) {
        return (holder instanceof ConnectionHolder || HibernateSessions.isPersistenceContext(holder))
                && Boolean.TRUE.equals(
                        new DirectFieldAccessor(Objects.requireNonNull(holder)).getPropertyValue(IS_ACTIVE));
    }

    private List<LocalTransactionBranch> others() {
        return distributed.joined().stream()
                .filter(LocalTransactionBranch.class::isInstance)
                .map(LocalTransactionBranch.class::cast)
                .filter(other -> !other.manager().equals(manager)
                        && other.manager().dataSource().equals(manager.dataSource()))
                .toList();
    }
}
