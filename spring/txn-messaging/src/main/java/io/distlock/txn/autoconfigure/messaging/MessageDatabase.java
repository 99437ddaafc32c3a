package io.distlock.txn.autoconfigure.messaging;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.MessageProblem;
import io.distlock.jdbc.DatabaseLocation;
import io.distlock.spring.BeanChoice;
import io.distlock.spring.jdbc.DataSourceKind;
import io.distlock.spring.jdbc.DatabaseInitializers;
import io.distlock.spring.jdbc.DefaultRouteDataSource;
import io.distlock.spring.jdbc.ReservedPool;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import io.distlock.txn.autoconfigure.database.PoolLimits;
import io.distlock.txn.autoconfigure.tcc.BranchTables;
import io.distlock.txn.messaging.MessageTable;
import io.distlock.txn.messaging.MessageTables;
import io.distlock.txn.tcc.JdbcLocalTransactions;
import io.distlock.txn.tcc.OutboxTable;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;

/**
 * The database that stores messages. It has its own connections: a transaction needs one for its vote while it still holds one of the
 * application's, so a shared pool could deadlock. Thread-safe.
 */
final class MessageDatabase implements AutoCloseable {

    private static final String PROPERTY = "distlock.txn.messages.data-source";
    private static final String TABLE = "distlock_txn_branch";

    /** Lets the statement timeout come first, which keeps the connection. */
    private static final Duration NETWORK_MARGIN = Duration.ofSeconds(10);

    private final String name;
    private final DataSource application;
    private final Optional<ReservedPool> reserved;
    private final DefaultRouteDataSource shared;
    private final Duration timeout;
    private final ConfigurableListableBeanFactory beans;
    private volatile @Nullable DatabaseLocation location;
    private volatile @Nullable String role;

    MessageDatabase(
            TransactionalMessagesProperties properties,
            Duration timeout,
            Problems problems,
            ConfigurableListableBeanFactory beans) {
        BeanChoice<DataSource> choice = new BeanChoice<>(DataSource.class, PROPERTY, properties.dataSource(), beans);
        this.name = choice.chosen()
                .orElseThrow(() -> new TransactionConfigurationException(
                        "Transactional messages are stored in a database, and there is no DataSource",
                        "Configure one, for example with spring.datasource.url."));
        this.application = unwrap(choice.get(name));
        this.timeout = timeout;
        this.beans = beans;
        DataSourceKind kind = DataSourceKind.of(name, beans);
        this.reserved = kind.isVariable()
                ? Optional.empty()
                : ReservedPool.like(application, "distlock-txn-messages", properties.connections(), timeout)
                        .map(pool -> pool.withNetworkTimeout(timeout.plus(NETWORK_MARGIN)));
        this.shared = new DefaultRouteDataSource(application, TABLE);
        if (reserved.isEmpty()) {
            problems.report(
                    MessageProblem.SHARED_POOL, name, kind.isVariable() ? kind.description() : "cannot be copied");
        }
    }

    MessageTables tables(String participant, boolean isOrdered) {
        return new MessageTables(
                new OutboxTable(
                        participant,
                        reserved.isPresent() ? new ReadCommittedTransactions(own()) : new JdbcLocalTransactions(own()),
                        timeout),
                new MessageTable(participant, new SingleStatements(own()), timeout, isOrdered));
    }

    /** Runs pending migrations, then creates or checks the tables. */
    void prepare(BranchTables tables, MessageTables stored) {
        DatabaseInitializers.run(beans);
        tables.add(own());
        MessageSchema.prepare(own(), stored.messages(), tables.initialization());
        if (reserved.isEmpty()) {
            beans.getBeanProvider(PoolLimits.class)
                    .ifAvailable(limits -> limits.leaveRoomForParticipants(application, ApplicationProblems.of(beans)));
        }
    }

    /** The bean whose database this is. */
    DataSource application() {
        return application;
    }

    String name() {
        return name;
    }

    /**
     * Returns the names by which a connection reaches the relay's tables, whichever schema it selects; empty if it belongs to another
     * database. Usually runs no query.
     */
    Optional<UnaryOperator<String>> namesOn(Connection connection) throws SQLException {
        DatabaseLocation known = location;
        if (known == null || !known.isReachableFrom(connection)) {
            known = location();
            if (!known.isReachableFrom(connection)) {
                return Optional.empty();
            }
        }
        String prefix = known.qualify("", connection).orElse("");
        return Optional.of(table -> prefix + table);
    }

    /** Whether a connection finds the relay's tables without a qualifier. Runs a query. */
    boolean isSelectedBy(Connection connection) throws SQLException {
        DatabaseLocation known = location;
        return locationOf(connection).equals(known != null ? known : location());
    }

    /** Whether a connection commits durably, and with the role of the relay. Call {@link #namesOn} first. Runs a query. */
    boolean isWritableThrough(Connection connection) throws SQLException {
        WriteSettings session = WriteSettings.of(connection);
        return session.commitsDurably() && Objects.equals(session.role(), role);
    }

    /** Reads the location again, because a failover can change it. */
    DatabaseLocation location() throws SQLException {
        try (Connection connection = own().getConnection()) {
            DatabaseLocation current = locationOf(connection);
            role = WriteSettings.of(connection).role();
            location = current;
            return current;
        }
    }

    @Override
    public void close() {
        reserved.ifPresent(ReservedPool::close);
        shared.close();
    }

    private DataSource own() {
        return reserved.map(ReservedPool::dataSource).orElse(shared);
    }

    /** Returns where a connection would store messages. */
    static DatabaseLocation locationOf(Connection connection) throws SQLException {
        return DatabaseLocation.of(connection, TABLE);
    }

    private static DataSource unwrap(DataSource dataSource) {
        return dataSource instanceof TransactionAwareDataSourceProxy proxy && proxy.getTargetDataSource() != null
                ? proxy.getTargetDataSource()
                : dataSource;
    }
}
