package io.distlock.txn.autoconfigure.local;

import io.distlock.diagnostics.catalog.JtaProblem;
import io.distlock.diagnostics.catalog.LocalProblem;
import io.distlock.jdbc.TransactionMark;
import io.distlock.txn.TransactionRolledBackException;
import io.distlock.txn.autoconfigure.database.CommitFailure;
import io.distlock.txn.autoconfigure.database.HibernateSessions;
import io.distlock.txn.autoconfigure.database.Route;
import io.distlock.txn.autoconfigure.manager.AnnotatedMethod;
import io.distlock.txn.autoconfigure.manager.ConnectionWork;
import io.distlock.txn.autoconfigure.manager.JoinedResource;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.autoconfigure.manager.UnboundEntityManagers;
import io.distlock.txn.engine.AdoptingTransaction;
import io.distlock.txn.spi.DecisionLog;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.xa.EnlistingDataSource;
import io.distlock.txn.xa.JdbcLocalBranch;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.AbstractTransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The local transaction of one manager within a distributed transaction. It begins with the first work and ends with the distributed
 * transaction; whatever the application begins and commits in between takes part in it. It becomes a branch with the first work that may
 * write. Otherwise it commits before the votes, because SQL outside any method may have written in it. Confined to a thread.
 */
final class LocalTransactionBranch implements JoinedResource, JdbcLocalBranch {

    private static final Logger log = LoggerFactory.getLogger(LocalTransactionBranch.class);

    private static final Runnable NOTHING = () -> {};

    private final LocalTransactionManager manager;
    private final ThreadTransaction distributed;
    private final List<DecisionCarrier> carriers;
    private final SharedDataSource shared;
    private final LocalBranchCheck check;
    private final Map<DecisionCarrier, TransactionMark> marks = new HashMap<>();
    private final Set<TransactionStatus> taking = Collections.newSetFromMap(new IdentityHashMap<>());
    /** For each method that also has {@code @DistributedTransaction}, the status of that, which shares its manual rollback. */
    private final IdentityHashMap<TransactionStatus, TransactionStatus> sameMethod = new IdentityHashMap<>();

    private final Set<TransactionStatus> apart = Collections.newSetFromMap(new IdentityHashMap<>());

    /** The branches of other managers that have begun a status on behalf of this one. */
    private final IdentityHashMap<TransactionStatus, LocalTransactionBranch> owners = new IdentityHashMap<>();

    private @Nullable TransactionStatus real;
    private @Nullable TransactionStatus suspension;
    private @Nullable SuspendedResources suspended;
    private @Nullable Route route;
    private @Nullable LocalLockWait lockWait;
    private Runnable leave = NOTHING;
    private LocalEntities entities = LocalEntities.NONE;
    private boolean isBranch;
    private boolean isCommitting;

    /** Null for a JPA manager without a dialect. The data source then hands out a connection that the manager never commits. */
    private @Nullable ConnectionHolder exposed;

    LocalTransactionBranch(
            LocalTransactionManager manager, ThreadTransaction distributed, List<DecisionCarrier> carriers) {
        this.manager = manager;
        this.distributed = distributed;
        this.carriers = carriers;
        this.shared = new SharedDataSource(manager, distributed);
        this.check = new LocalBranchCheck(manager, distributed);
    }

    LocalTransactionManager manager() {
        return manager;
    }

    boolean hasBegun() {
        return real != null;
    }

    /** Whether JDBC code runs in a transaction of this manager, which may be an independent one. */
    boolean hasBoundConnection() {
        return hasBegun()
                ? exposed != null
                : apart.stream().anyMatch(TransactionStatus::isNewTransaction)
                        && TransactionSynchronizationManager.hasResource(manager.dataSource());
    }

    /** Does nothing once a method that may write has joined, or while a method is running. */
    void endReadsIfRouteChanged() {
        if (hasBegun()
                && !isBranch
                && taking.isEmpty()
                && apart.isEmpty()
                && route != null
                && route.changedTarget().isPresent()) {
            beforeCompletion();
            ending();
        }
    }

    boolean hasSavepointInOther() {
        return owners.keySet().stream().anyMatch(TransactionStatus::hasSavepoint);
    }

    /** Whether a method that may write has joined. */
    boolean isBranch() {
        return isBranch;
    }

    // -- what the application begins and ends

    TransactionStatus begin(TransactionDefinition definition) {
        return beginFor(manager, definition);
    }

    /** @param caller the manager that the application has called */
    private TransactionStatus beginFor(LocalTransactionManager caller, TransactionDefinition definition) {
        if (!apart.isEmpty()) {
            return manager.delegate().getTransaction(definition); // belongs to the one that is apart
        }
        if (real == null) {
            shared.endReadsOnOtherRoutes();
            Optional<LocalTransactionBranch> owner = shared.ownerFor(definition);
            if (owner.isPresent()) {
                TransactionStatus status = owner.get().beginFor(caller, definition);
                owners.put(status, owner.get());
                return status;
            }
        }
        if (shared.isInIndependentWork(hasBegun())) {
            return manager.delegate().getTransaction(definition);
        }
        if (real == null) {
            SuspendedResources.endIdleSessions();
        }
        HibernateSessions.disconnectIdle();
        switch (definition.getPropagationBehavior()) {
            case TransactionDefinition.PROPAGATION_REQUIRES_NEW, TransactionDefinition.PROPAGATION_NOT_SUPPORTED -> {
                TransactionStatus status = manager.delegate().getTransaction(definition);
                apart.add(status);
                return status;
            }
            case TransactionDefinition.PROPAGATION_NEVER ->
                throw new IllegalTransactionStateException(
                        "Local work of '%s' declares propagation NEVER, but runs in '%s' (%s)"
                                .formatted(
                                        manager.name(),
                                        distributed.transaction().options().name(),
                                        distributed.transaction().id()));
            default -> {
                if (real == null && shared.isInUnobservedTransaction()) {
                    // The end of the enclosing transaction would unbind one that begins here.
                    check.insideUnobservedTransaction(definition);
                    return manager.delegate().getTransaction(definition);
                }
                if (!caller.isJdbc() && !definition.isReadOnly()) {
                    shared.requireNoSavepoint();
                }
                boolean isJdbcInJpa = caller.isJdbc() && !manager.isJdbc();
                if (isJdbcInJpa && taking.isEmpty()) {
                    flush(); // the earlier methods would have committed by now
                    check.beforeJdbcMethod(caller.name(), definition);
                }
                join(definition);
                // JPA has no savepoints. A status with a savepoint is ended alike by each manager.
                boolean isNested =
                        isBranch && definition.getPropagationBehavior() == TransactionDefinition.PROPAGATION_NESTED;
                TransactionStatus status =
                        (isJdbcInJpa && isNested ? caller : manager).delegate().getTransaction(definition);
                if (taking.isEmpty()) {
                    entities.setInMethod(true);
                }
                taking.add(status);
                check.methodBegun(status);
                if (!definition.isReadOnly() && distributed.transaction() instanceof AdoptingTransaction adopting) {
                    adopting.writes().beforeWrite(null).run();
                }
                AnnotatedMethod.sharing(definition).ifPresent(outer -> sameMethod.put(status, outer));
                return status;
            }
        }
    }

    void end(TransactionStatus status, boolean commit) {
        LocalTransactionBranch owner = owners.remove(status);
        if (owner != null) {
            owner.end(status, commit);
            return;
        }
        TransactionStatus outer = sameMethod.remove(status);
        if (outer != null
                && status instanceof AbstractTransactionStatus own
                && own.isLocalRollbackOnly()
                && !own.hasSavepoint()) {
            outer.setRollbackOnly();
        }
        check.methodEnding(status, commit);
        if (taking.remove(status) && (!commit || status.isRollbackOnly()) && !status.hasSavepoint()) {
            markRolledBack();
        }
        if (taking.isEmpty()) {
            entities.setInMethod(false);
        }
        try {
            if (commit) {
                manager.delegate().commit(status);
            } else {
                manager.delegate().rollback(status);
            }
        } finally {
            apart.remove(status);
            HibernateSessions.disconnectIdle();
        }
    }

    private void join(TransactionDefinition definition) {
        if (real == null) {
            UnboundEntityManagers.requireNone(
                    TransactionSynchronizationManager.getSynchronizations(),
                    distributed.transaction().options().name());
            beginReal(definition);
            route = Route.current(manager.dataSource());
            entities = definition.isReadOnly() ? LocalEntities.suspendFlushing(manager) : LocalEntities.NONE;
        } else if (route != null) {
            requireSameRoute(route, definition);
        }
        if (isBranch || definition.isReadOnly()) {
            return;
        }
        requireNoXa();
        requireCoordinated();
        requireOnlyOne();
        try {
            distributed.engine().engine().enlist(distributed.transaction(), this);
        } catch (TransactionRolledBackException e) {
            throw new CannotCreateTransactionException(
                    "Local transaction of '%s' cannot join: %s".formatted(manager.name(), e.getMessage()), e);
        } catch (IllegalStateException e) {
            throw new IllegalTransactionStateException(
                    "Local transaction of '%s' cannot be a branch: %s".formatted(manager.name(), e.getMessage()), e);
        }
        isBranch = true;
        entities.writingMethodJoined(check);
        entities = LocalEntities.NONE;
        if (exposed != null && !manager.isJdbc()) {
            SharedDataSource.markActive(exposed);
        }
    }

    /** If it fails, as where the pool has no connection left, the thread has what it had before: the work may go on, or try again. */
    private void beginReal(TransactionDefinition definition) {
        Runnable place = manager.limit().enter(distributed.transaction().remaining());
        try {
            ConnectionWork.current().inspectSynchronizations();
            SuspendedResources resources = SuspendedResources.suspend();
            try {
                real = begin(first(definition), manager);
                suspended = resources;
                leave = place;
            } finally {
                if (real == null) {
                    resources.resume();
                }
            }
        } finally {
            if (real == null) {
                place.run();
            }
        }
    }

    private TransactionStatus begin(TransactionDefinition definition, LocalTransactionManager local) {
        TransactionStatus begun = local.begin(definition);
        try {
            exposed = (ConnectionHolder) TransactionSynchronizationManager.getResource(local.dataSource());
            carriers.forEach(carrier -> marks.put(carrier, carrier.begun(local.dataSource())));
            limitLockWaits();
            return begun;
        } catch (RuntimeException e) {
            local.end(begun, false);
            throw e;
        }
    }

    /** Only a local transaction that can record the decision may be combined with remote calls. */
    private void limitLockWaits() {
        Optional<Duration> limit =
                manager.lockWait().get().of(distributed.transaction().id());
        if (limit.isPresent()
                && distributed.isCoordinated()
                && canCarryDecisionsOf(distributed.engine().log())) {
            lockWait = new LocalLockWait(manager.dataSource(), distributed.transaction(), limit.get());
        }
    }

    /** The connection of an XA data source has already joined through JTA, and only JTA can commit it. */
    private void requireNoXa() {
        if (distributed.work().takesEntities() && isXa(manager.dataSource())) {
            throw JtaProblem.LOCAL_TRANSACTION.rejection(IllegalTransactionStateException::new, manager.name());
        }
    }

    private static boolean isXa(DataSource dataSource) {
        try {
            return dataSource.isWrapperFor(EnlistingDataSource.class);
        } catch (SQLException | RuntimeException cannotUnwrap) {
            return false;
        }
    }

    /** A service that calls itself has begun the transaction too, but on a thread that is not this one. */
    private void requireCoordinated() {
        if (!distributed.isCoordinated()) {
            throw LocalProblem.IN_INCOMING_CALL.rejection(
                    IllegalTransactionStateException::new,
                    manager.name(),
                    distributed.transaction().id());
        }
    }

    /**
     * All work uses the first connection. Only a writing method that would otherwise get its own connection is rejected: a read may be meant for
     * a replica, and a nested method shares the connection in plain Spring too.
     */
    private void requireSameRoute(Route first, TransactionDefinition definition) {
        Optional<DataSource> changed = first.changedTarget();
        if (changed.isEmpty()) {
            return;
        }
        String method = Objects.requireNonNullElse(definition.getName(), "a local transaction");
        if (definition.isReadOnly()
                || definition.getPropagationBehavior() == TransactionDefinition.PROPAGATION_SUPPORTS
                || !taking.isEmpty()) {
            check.routeIgnored(method);
        } else if (!first.hasSameDatabase(changed.get())) {
            throw LocalProblem.SECOND_ROUTE.rejection(IllegalTransactionStateException::new, name(), method);
        }
    }

    private void requireOnlyOne() {
        for (JoinedResource other : distributed.joined()) {
            if (other instanceof LocalTransactionBranch local && local.isBranch) {
                throw LocalProblem.SECOND_DATABASE.rejection(
                        IllegalTransactionStateException::new,
                        distributed.transaction().options().name(),
                        distributed.transaction().id(),
                        local.name(),
                        name());
            }
        }
    }

    /** Can be written in, because later work may want to; ends by itself soon after the distributed transaction had to. */
    private DefaultTransactionDefinition first(TransactionDefinition definition) {
        DefaultTransactionDefinition first =
                new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        first.setName(Objects.requireNonNullElse(
                definition.getName(), distributed.transaction().options().name()));
        first.setIsolationLevel(definition.getIsolationLevel());
        int left = (int) distributed.transaction().remaining().toSeconds() + 1;
        first.setTimeout(definition.getTimeout() > 0 ? Math.min(left, definition.getTimeout()) : left);
        return first;
    }

    // -- what becomes of the thread

    /** Spring has put its synchronizations aside already. */
    @Override
    public void suspend() {
        if (real != null) {
            suspension =
                    manager.begin(new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_NOT_SUPPORTED));
        }
    }

    @Override
    public void resume() {
        if (suspension != null) {
            manager.end(suspension, true);
            suspension = null;
        }
    }

    @Override
    public boolean isBypassed() {
        return !apart.isEmpty();
    }

    @Override
    public void flush() {
        if (real != null && isBranch) {
            try {
                real.flush();
            } catch (RuntimeException e) {
                failed(e);
                throw e;
            }
        }
    }

    @Override
    public void failed(Throwable failure) {
        if (lockWait != null) {
            lockWait.explain(failure);
        }
    }

    /** A JPA manager does not see the rollback of a JDBC manager that has joined its connection. */
    @Override
    public void beforeCompletion() {
        isCommitting = true;
        if (isBranch
                && exposed != null
                && exposed.isRollbackOnly()
                && distributed.transaction().rollbackCause().isEmpty()) {
            check.connectionMarkedForRollback();
            markRolledBack();
        }
    }

    /** A transaction that is no branch ends here. */
    @Override
    public void ending() {
        if (lockWait != null) {
            lockWait.restore();
            lockWait = null;
        }
        if (real != null && !isBranch) {
            entities.resumeFlushing();
            if (isCommitting && distributed.transaction().rollbackCause().isEmpty()) {
                commitWithoutBranch(real.isRollbackOnly());
            } else {
                rollback();
            }
            real = null;
            entities = LocalEntities.NONE;
        }
        isCommitting = false;
    }

    /** Code that only reads may ignore an error, so a transaction that an error has ended only warns. */
    private void commitWithoutBranch(boolean isRollbackOnly) {
        if (isRollbackOnly || refusal().isPresent()) {
            check.endedEarly();
            rollback();
            return;
        }
        entities.beforeCommit(check);
        try {
            end(true);
        } catch (RuntimeException e) {
            distributed.transaction().setRollbackOnly(e);
        }
    }

    private void markRolledBack() {
        distributed
                .transaction()
                .setRollbackOnly(new TransactionRolledBackException(
                        "Local transaction of '%s' was rolled back".formatted(manager.name())));
    }

    // -- the branch

    @Override
    public String name() {
        return manager.name();
    }

    @Override
    public boolean canCarryDecisionsOf(DecisionLog decisions) {
        return carrier(decisions).isPresent();
    }

    @Override
    public void writeIfIn(DataSource dataSource, Write write) throws SQLException {
        if (exposed != null && dataSource.equals(manager.dataSource())) {
            Connection connection = DataSourceUtils.getConnection(dataSource);
            try {
                write.run(connection);
            } finally {
                DataSourceUtils.releaseConnection(connection, dataSource);
            }
        }
    }

    @Override
    public LocalResult commit() {
        Optional<SQLException> refusal = refusal();
        if (refusal.isPresent()) {
            rollback();
            return new LocalResult.RolledBack(refusal.get());
        }
        return commitReal();
    }

    @Override
    public LocalResult commitWith(DecisionRecord decision) {
        DecisionLog decisions = distributed.engine().log();
        DecisionCarrier carrier = carrier(decisions).orElseThrow();
        try {
            carrier.recordIn(decisions, manager.dataSource(), mark(carrier), decision);
        } catch (RuntimeException e) {
            rollback(); // nothing was sent that could commit
            return new LocalResult.RolledBack(e);
        }
        LocalResult result = commitDecision();
        carrier.settled(decisions, decision.transaction());
        return result;
    }

    private LocalResult commitDecision() {
        if (exposed == null) {
            check.connectionHidden();
            return commitReal();
        }
        Connection connection = DataSourceUtils.getConnection(manager.dataSource());
        DataSourceUtils.releaseConnection(connection, manager.dataSource()); // it stays open until the transaction ends
        return commitReal(manager.replication().of(connection));
    }

    private Optional<SQLException> refusal() {
        return carriers.stream()
                .flatMap(carrier -> carrier.refusalToCommit(manager.dataSource(), mark(carrier)).stream())
                .findFirst();
    }

    private TransactionMark mark(DecisionCarrier carrier) {
        return Objects.requireNonNull(marks.get(carrier));
    }

    private Optional<DecisionCarrier> carrier(DecisionLog decisions) {
        return carriers.stream()
                .filter(carrier -> carrier.livesIn(decisions, manager.dataSource()))
                .findFirst();
    }

    @Override
    public void rollback() {
        try {
            end(false);
        } catch (RuntimeException e) {
            log.warn(
                    "Could not roll back the local transaction of '{}' in {}; its database does, because it is never committed",
                    manager.name(),
                    distributed.transaction().id(),
                    e);
        }
    }

    private LocalResult commitReal(TransactionSynchronization... checks) {
        try {
            end(true, checks);
            return new LocalResult.Committed();
        } catch (RuntimeException e) {
            if (CommitFailure.meansRollback(e)) {
                return new LocalResult.RolledBack(e);
            }
            throw e;
        }
    }

    private void end(boolean commit, TransactionSynchronization... checks) {
        try {
            manager.end(Objects.requireNonNull(real), commit, checks);
        } finally {
            HibernateSessions.disconnectIdle();
            leave.run();
            leave = NOTHING;
            resumeSuspended();
        }
    }

    /** So that they hear how the distributed transaction ends, as those who came later do. */
    private void resumeSuspended() {
        SuspendedResources resources = Objects.requireNonNull(suspended);
        suspended = null;
        try {
            resources.resume();
        } catch (RuntimeException e) {
            log.warn(
                    "Could not restore the suspended connections and sessions of transaction {}",
                    distributed.transaction().id(),
                    e);
        }
    }
}
