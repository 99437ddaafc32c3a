package io.distlock.txn.autoconfigure.joined;

import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator.Scope;
import io.distlock.txn.autoconfigure.database.Route;
import io.distlock.txn.autoconfigure.manager.CacheCallback;
import io.distlock.txn.autoconfigure.manager.IncomingCall;
import io.distlock.txn.autoconfigure.synchronization.SynchronizationKind;
import io.distlock.txn.autoconfigure.synchronization.Synchronizations;
import io.distlock.txn.xa.joined.JoinedWork;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Tracks the transactions that the application's own managers run inside one distributed transaction. A joined one commits into the branch
 * of its database, and its after-callbacks wait for the outcome. Confined to the thread of the distributed transaction.
 */
final class LocalTransactionStack {

    enum Kind {
        /** A {@code @DistributedTransaction} method. */
        DISTRIBUTED,
        /** The handler of an incoming call, which runs without synchronization. */
        HANDLER,
        JOINED,
        /** Declared to be independent, with all work inside it. */
        INDEPENDENT,
        /** Of an exempt data source. It is independent, but nothing declares that of other databases' work inside it. */
        EXEMPT;

        boolean isIndependent() {
            return this == INDEPENDENT || this == EXEMPT;
        }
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

    static final boolean HAS_JPA = Stream.of(
                    "org.springframework.orm.jpa.EntityManagerHolder", "jakarta.persistence.EntityManager")
            .allMatch(type -> ClassUtils.isPresent(type, LocalTransactionStack.class.getClassLoader()));

    private final Transaction transaction;
    private final JoinedWork work;
    private final DeferredCallbacks callbacks;
    private final JoinedWarnings warnings;
    private final BooleanSupplier acceptsWork;
    private final JoinedDataSources dataSources;
    private final Optional<MethodContexts> contexts;

    /** Includes the connection of a {@code @Transactional} test, in which the work is meant to stay. */
    private final List<Object> boundBefore =
            List.copyOf(TransactionSynchronizationManager.getResourceMap().values());

    /** The innermost comes first. Spring reports the end of some levels to no method, so completed ones are removed on access. */
    private final Deque<Level> levels = new ArrayDeque<>();

    private final Map<DataSource, Route> routesOfCallbacks = new HashMap<>();

    /** The routes of each MyBatis session that stays bound for an enclosing call. */
    private final Map<TransactionSynchronization, List<Route>> sharedRoutes = new HashMap<>();

    private boolean hasRolledBack;

    /** The transaction whose manager is obtaining its connection. */
    private @Nullable Kind beginning;

    private boolean isBeginningReadOnly;

    /** Spring's name for each {@code @DistributedTransaction} method. A manager that is not observed replaces it with its own. */
    private final Set<@Nullable String> distributedNames = new HashSet<>();

    LocalTransactionStack(
            Transaction transaction,
            JoinedWork work,
            DeferredCallbacks callbacks,
            JoinedTransaction.Setup setup,
            BooleanSupplier acceptsWork) {
        this.transaction = transaction;
        this.work = work;
        this.callbacks = callbacks;
        this.warnings = setup.warnings();
        this.dataSources = setup.dataSources();
        this.contexts = HAS_JPA
                ? Optional.of(new MethodContexts(
                        work, (problem, remedy) -> setup.warnings().difference(transaction, problem, remedy)))
                : Optional.empty();
        this.acceptsWork = acceptsWork;
    }

    boolean isJoining() {
        return !isIndependent() && acceptsWork.getAsBoolean();
    }

    boolean isIndependent() {
        return (beginning != null && beginning.isIndependent()) || isIndependent(levels().peek()) || isDisplaced();
    }

    /** Whether a joined transaction that could write has rolled back. JPA may not have sent its changes by then. */
    boolean hasRolledBack() {
        return hasRolledBack;
    }

    boolean isBeginningJoined() {
        return beginning == Kind.JOINED;
    }

    /** Spring marks the thread only after the manager has obtained its connection. */
    boolean isReadOnly() {
        return beginning != null
                ? isBeginningReadOnly
                : TransactionSynchronizationManager.isCurrentTransactionReadOnly();
    }

    /** Whether only a transaction of an exempt data source keeps work from joining. */
    boolean isInExempt() {
        Level innermost = levels().peek();
        return innermost != null && innermost.kind() == Kind.EXEMPT && acceptsWork.getAsBoolean();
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
        distributedNames.add(TransactionSynchronizationManager.getCurrentTransactionName());
        if (!(transaction instanceof IncomingCall)) {
            TransactionSynchronizationManager.registerSynchronization(new UnknownPoolCheck());
            if (HAS_JPA && status.isNewTransaction()) {
                TransactionSynchronizationManager.registerSynchronization(JpaWork.contextClearing());
            }
        }
    }

    /** A manager is about to look for its transaction, which must see the changes that were made outside of one. */
    void beforeLookup() {
        reportUnobservedManager();
        contextsOfMethod().ifPresent(MethodContexts::flush);
    }

    /** The before-commit callbacks of a {@code @DistributedTransaction} method are about to run. */
    void beforeDistributedCommit() {
        boolean isVote = transaction instanceof IncomingCall && levels().size() == 1;
        contextsOfMethod().filter(any -> !isVote).ifPresent(MethodContexts::beforeCommit);
    }

    void beforeAutoCommittedWrite(Predicate<String> tables) {
        contextsOfMethod().ifPresent(method -> method.beforeOtherWrite(tables));
    }

    /** A user of a pool's proxy must not get the connection that a raw reference, or a call without a statement, has left on the thread. */
    void beforeConnectionLookup(Object pool) {
        // Its NOT_SUPPORTED leaves no other trace where Spring has synchronization, but no local transaction.
        if (TransactionSynchronizationManager.isSynchronizationActive()
                && !isInLocalTransaction()
                && isJoining()
                && CallStack.includesUnobservedManager()) {
            warnings.unobservedManager(transaction);
        }
        if (TransactionSynchronizationManager.getResource(pool) instanceof ConnectionHolder holder && isJoining()) {
            if (isRaw(holder)) {
                warnings.rawPool(transaction);
                RawConnections.release(holder);
            } else if (!holder.isOpen() && holder.getConnectionHandle() != null && isInDistributedMethod()) {
                RawConnections.release(holder);
            }
        }
    }

    /**
     * In a {@code @DistributedTransaction} method, Spring would keep connections and MyBatis sessions until its end, with their route and
     * cached rows. Without their synchronizations, they close after one use, as they do outside any transaction.
     */
    void beforeStatement() {
        reportUnobservedManager();
        if (TransactionSynchronizationManager.isSynchronizationActive() && isInDistributedMethod()) {
            reportUnknownPools();
            Synchronizations.take(one -> SynchronizationKind.of(one).isJdbcSession())
                    .forEach(this::unbindUnlessShared);
            contexts.ifPresent(MethodContexts::followRoutes);
        }
    }

    /** Warns if the thread's synchronization belongs to none of the levels. */
    void reportUnobservedManager() {
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            return;
        }
        boolean isUnobserved = isInDistributedMethod()
                ? !distributedNames.contains(TransactionSynchronizationManager.getCurrentTransactionName())
                : synchronizationOwner() == Kind.HANDLER || isInnermostSuspended();
        if (isUnobserved && isJoining()) {
            warnings.unobservedManager(transaction);
        }
    }

    Scope beginning(TransactionDefinition definition, Kind ofManager) {
        if (!definition.isReadOnly()) {
            contexts.ifPresent(MethodContexts::detach);
        }
        beginning = kindOf(definition, ofManager);
        isBeginningReadOnly = definition.isReadOnly();
        return () -> beginning = null;
    }

    void entered(DefaultTransactionStatus status, TransactionDefinition definition, Kind ofManager) {
        Kind kind = kindOf(definition, ofManager);
        if (kind.isIndependent() && !status.hasTransaction()) {
            contexts.ifPresent(MethodContexts::detach);
        }
        if (kind.isIndependent()) {
            if (!isIndependent(levels().peek())) {
                callbacks.suspend();
            }
            levels().push(new Level(kind, status, null));
            if (status.isNewTransaction() && !status.isReadOnly() && transaction instanceof IncomingCall call) {
                call.methods().independentBegun();
            }
        } else if (status.isNewTransaction()) {
            levels().push(new Level(
                    Kind.JOINED, status, JoinedScope.of(transaction, work, callbacks, definition, status)));
        } else if (status.isNewSynchronization()) {
            levels().push(new Level(Kind.JOINED, status, JoinedScope.withoutCommit(transaction, work, callbacks)));
        }
    }

    /** Detects a pool that has no proxy, and a connection that was obtained before the distributed transaction began. */
    void beforeCommit(DefaultTransactionStatus status, String manager) {
        if (isJoined(status)
                && (!status.isReadOnly() || work.hasRemainingWrites())
                && status.getTransaction() instanceof JdbcTransactionObjectSupport jdbc
                && jdbc.hasConnectionHolder()
                && RawConnections.isRaw(jdbc.getConnectionHolder().getConnection())) {
            if (status.isReadOnly()) {
                warnings.readOnOtherPool(transaction);
            } else {
                warnings.foreignConnection(transaction, manager);
            }
        }
    }

    void committed(DefaultTransactionStatus status, Collection<TransactionExecutionListener> listeners) {
        if (!status.isReadOnly()) {
            contexts.ifPresent(MethodContexts::localCommitted);
            if (!isJoined(status) && transaction instanceof IncomingCall call) {
                call.methods().independentCommitted();
            }
        }
        scopeOf(status).ifPresent(scope -> {
            if (!(transaction instanceof IncomingCall) && hasApplicationCallbacks()) { // a call warns of any route
                dataSources.currentRoutes().forEach(route -> routesOfCallbacks.putIfAbsent(route.target(), route));
            }
            scope.committed();
            listeners.stream()
                    .filter(listener -> !status.isReadOnly() && actsAfterCommit(listener))
                    .forEach(listener -> warnings.executionListener(transaction, listener));
        });
    }

    /** A local transaction has ended, either way. */
    void completed() {
        var unused = levels();
    }

    /** The distributed transaction is about to end. */
    void ending() {
        if (routesOfCallbacks.values().stream()
                .anyMatch(route -> route.changedTarget().isPresent() || route.isCleared())) {
            warnings.routeOfCallback(transaction);
        }
        contexts.ifPresent(MethodContexts::detach);
    }

    /** The first call that releases an unbound MyBatis session closes it, so it stays bound while an enclosing call holds it too. */
    private void unbindUnlessShared(TransactionSynchronization session) {
        List<Object> held = new ArrayList<>(
                TransactionSynchronizationManager.getResourceMap().values());
        session.suspend();
        held.removeAll(TransactionSynchronizationManager.getResourceMap().values());
        List<Route> routes = Objects.requireNonNullElse(sharedRoutes.remove(session), List.of());
        if (held.isEmpty() || !(held.get(0) instanceof ResourceHolderSupport holder)) {
            return;
        }
        if (!holder.isOpen()) { // no call is left to close it
            session.resume();
            session.beforeCommit(false); // writes a pending batch
            Synchronizations.release(List.of(session));
            return;
        }
        if (routes.stream().anyMatch(route -> route.changedTarget().isPresent())) {
            IllegalTransactionStateException rejection = new IllegalTransactionStateException(
                    "The route changed between two statements that share a MyBatis session, as an interceptor and its call do."
                            + " Run the inner statement with propagation REQUIRES_NEW");
            transaction.setRollbackOnly(rejection);
            throw rejection;
        }
        holder.released();
        boolean isShared = holder.isOpen() && !(holder instanceof ConnectionHolder);
        holder.requested();
        if (isShared) {
            session.resume();
            TransactionSynchronizationManager.registerSynchronization(session);
            sharedRoutes.put(session, dataSources.currentRoutes().toList());
        }
    }

    /** Spring keeps the connection of each data source that the method has used. A handler leaves no such trace. */
    private void reportUnknownPools() {
        TransactionSynchronizationManager.getResourceMap().forEach((key, resource) -> {
            if (!(key instanceof DataSource dataSource) || !isJoining()) {
                return;
            }
            if (dataSources.hasProxy(dataSource)) {
                if (resource instanceof ConnectionHolder holder && isRaw(holder)) {
                    warnings.rawPool(transaction);
                }
            } else if (!dataSources.isKnown(dataSource)) {
                warnings.unknownPool(transaction);
            }
        });
    }

    private boolean isRaw(ConnectionHolder holder) {
        return RawConnections.isIn(holder) && !boundBefore.contains(holder);
    }

    private Optional<MethodContexts> contextsOfMethod() {
        return contexts.filter(
                any -> isInDistributedMethod() && TransactionSynchronizationManager.isSynchronizationActive());
    }

    /** Detects the independent transactions of managers that are not beans. */
    private boolean isDisplaced() {
        for (Level level : levels()) {
            if (level.scope() != null && level.scope().isDisplaced()) {
                return true;
            }
        }
        return false;
    }

    private boolean isInLocalTransaction() {
        for (Level level : levels()) {
            if (level.kind() == Kind.JOINED
                    && level.status() != null
                    && level.status().hasTransaction()) {
                return true;
            }
        }
        return false;
    }

    private boolean isInnermostSuspended() {
        Level innermost = levels().peek();
        return innermost != null
                && innermost.scope() != null
                && innermost.scope().isSuspended();
    }

    private static boolean hasApplicationCallbacks() {
        return TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.getSynchronizations().stream()
                        .anyMatch(one -> !(one instanceof JoinedScope)
                                && !(one instanceof CacheCallback)
                                && SynchronizationKind.of(one).runsApplicationCode()
                                && Synchronizations.followsOutcome(one));
    }

    /** Those of distlock know which commits are deferred. */
    private static boolean actsAfterCommit(TransactionExecutionListener listener) {
        try {
            Class<?> implementer = listener.getClass()
                    .getMethod("afterCommit", TransactionExecution.class, Throwable.class)
                    .getDeclaringClass();
            return implementer != TransactionExecutionListener.class
                    && Stream.of("io.distlock.lock.", "io.distlock.txn.autoconfigure.messaging.")
                            .noneMatch(implementer.getName()::startsWith);
        } catch (NoSuchMethodException | LinkageError cannotInspect) {
            return false;
        }
    }

    private static boolean isIndependent(@Nullable Level level) {
        return level != null && level.kind().isIndependent();
    }

    private Kind kindOf(TransactionDefinition definition, Kind ofManager) {
        int propagation = definition.getPropagationBehavior();
        if (ofManager == Kind.INDEPENDENT
                || propagation == TransactionDefinition.PROPAGATION_REQUIRES_NEW
                || propagation == TransactionDefinition.PROPAGATION_NOT_SUPPORTED) {
            return Kind.INDEPENDENT;
        }
        if (isInExempt()) {
            return Kind.EXEMPT;
        }
        return isJoining() ? ofManager : Kind.INDEPENDENT;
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
            Level ended = levels.pop();
            if (ended.scope() != null && ended.scope().isRolledBack()) {
                ended.scope().ended();
                hasRolledBack |= ended.status() != null && !ended.status().isReadOnly();
                contexts.ifPresent(MethodContexts::localRolledBack);
            }
            if (isIndependent(ended) && !isIndependent(levels.peek())) {
                callbacks.resume();
            }
        }
        return levels;
    }

    /** Runs before Spring releases the connections, at a rollback too. */
    private final class UnknownPoolCheck implements TransactionSynchronization {

        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }

        @Override
        public void beforeCompletion() {
            reportUnknownPools();
        }
    }
}
