package io.distlock.txn.autoconfigure.joined;

import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.spring.jdbc.DataSourceKind;
import io.distlock.txn.autoconfigure.manager.IncomingCall;
import io.distlock.txn.xa.JoinedPool;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/**
 * Provides the connections of a MyBatis-Flex {@code DataSource} that was created with one pool. Participants are fixed at startup, so the
 * pools that the application adds share the participant of that one. They cannot be prepared, and therefore join only in the initiator.
 * Thread-safe.
 */
final class FlexConnections implements DataSourceProxies.Connections {

    private final DataSource flex;
    private final Predicate<DataSource> isKnown;
    private final boolean joinsAdded;
    private final Supplier<DataSource> selected;
    private final Optional<JoinedDatabase> configured;
    private final Map<DataSource, Optional<JoinedPool>> added = new ConcurrentHashMap<>();

    FlexConnections(DataSource flex, Predicate<DataSource> isKnown, boolean joinsAdded) {
        this.flex = flex;
        this.isKnown = isKnown;
        this.joinsAdded = joinsAdded;
        this.selected = MyBatisFlex.selectedTarget(flex);
        this.configured =
                MyBatisFlex.targetsOf(flex).values().stream().findAny().flatMap(DataSourceProxies::databaseBehind);
    }

    @Override
    public Connection get(JoinedTransaction transaction) throws SQLException {
        DataSource target = selected.get();
        if (isKnown.test(target)) {
            // A key with a wildcard selects at random, so a second selection could bypass a branch.
            return (added.isEmpty() ? flex : MyBatisFlex.withTarget(flex, target)).getConnection();
        }
        boolean mustPrepare = transaction.work().transaction() instanceof IncomingCall;
        Optional<JoinedPool> pool = joinsAdded && !mustPrepare ? join(target) : Optional.empty();
        if (pool.isEmpty()) {
            UnjoinedPoolCheck.escapes(transaction, JoinedProblem.ADDED_POOL);
            return independentConnection(transaction);
        }
        DataSource joined = new DelegatingDataSource(target) {
            @Override
            public Connection getConnection() throws SQLException {
                return transaction.getConnection(configured.orElseThrow(), pool.get());
            }
        };
        return MyBatisFlex.withTarget(flex, joined).getConnection();
    }

    /** Stops MyBatis from keeping it for the other pools. Without auto-commit, that would commit each statement, so it is kept. */
    private Connection independentConnection(JoinedTransaction transaction) throws SQLException {
        Connection connection = flex.getConnection();
        try {
            if (MyBatisFlex.isInTransaction() || connection.getAutoCommit()) { // Db.tx has turned auto-commit off
                transaction.beforeStatement();
            }
            return connection;
        } catch (SQLException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    /** Inspects a pool at its first use, and then forgets those that the application has removed. */
    private Optional<JoinedPool> join(DataSource target) throws SQLException {
        if (configured.isPresent() && !added.containsKey(target)) {
            Collection<DataSource> targets = MyBatisFlex.targetsOf(flex).values();
            if (targets.contains(target)
                    && MyBatisFlex.hasStandardSelection(flex)
                    && !DataSourceKind.of(target).isVariable()) {
                added.putIfAbsent(target, configured.get().pool().shareWith(target));
                added.keySet().retainAll(targets);
            }
        }
        return added.getOrDefault(target, Optional.empty());
    }
}
