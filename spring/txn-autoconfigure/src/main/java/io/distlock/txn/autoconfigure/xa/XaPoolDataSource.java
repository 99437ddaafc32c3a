package io.distlock.txn.autoconfigure.xa;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.txn.autoconfigure.StartupRecovery;
import io.distlock.txn.autoconfigure.database.FirstCallLimit;
import io.distlock.txn.autoconfigure.database.LocalXaBranches;
import io.distlock.txn.autoconfigure.database.SiblingGuard;
import io.distlock.txn.autoconfigure.database.XaResources;
import io.distlock.txn.autoconfigure.manager.ManualBindingCheck;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.xa.EnlistingDataSource;
import io.distlock.txn.xa.RenewableSource;
import io.distlock.txn.xa.XaParticipant;
import io.distlock.txn.xa.XaSource;
import io.distlock.txn.xa.XaTransactionManager;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanNameAware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.jdbc.DataSourceUnwrapper;

/** A data source of the application, with a pool by HikariCP and the name of its bean. Thread-safe. */
final class XaPoolDataSource extends EnlistingDataSource implements BeanNameAware, DisposableBean {

    /** PostgreSQL keeps prepared transactions apart from sessions. */
    private static final String RELEASING_DRIVER = "org.postgresql.";

    private final XADataSource database;
    private final HikariDataSource pool;
    private final FirstCallLimit firstCalls;
    private final Supplier<XaTransactionManager> transactions;
    private final XaResources resources;
    private final Consumer<String> configureDriver;

    private final AtomicReference<@Nullable XaParticipant> participant;

    /** Creates one whose driver is configured as soon as the name of its bean is known. */
    static XaPoolDataSource of(
            XADataSource database,
            HikariDataSource pool,
            Supplier<XaTransactionManager> transactions,
            XaResources resources,
            boolean carriesDecisions,
            Consumer<String> configureDriver) {
        pool.setDataSource(new PoolCredentialsXaDataSource(database, pool).unpooled());
        return new XaPoolDataSource(
                database, pool, transactions, resources, carriesDecisions, configureDriver, new AtomicReference<>());
    }

    private XaPoolDataSource(
            XADataSource database,
            HikariDataSource pool,
            Supplier<XaTransactionManager> transactions,
            XaResources resources,
            boolean carriesDecisions,
            Consumer<String> configureDriver,
            AtomicReference<@Nullable XaParticipant> participant) {
        super(() -> named(participant.get()), pool, transactions, pool::evictConnection, carriesDecisions);
        this.database = database;
        this.pool = pool;
        this.firstCalls = new FirstCallLimit(pool);
        this.transactions = transactions;
        this.resources = resources;
        this.configureDriver = configureDriver;
        this.participant = participant;
    }

    @Override
    public Connection getConnection() throws SQLException {
        ThreadTransaction current = ThreadTransaction.current().orElse(null);
        if (current != null) {
            SiblingGuard.check(current, participant(), firstCalls, () -> transactions
                    .get()
                    .of(current.transaction())
                    .lockWaits());
            SiblingGuard guard = SiblingGuard.of(current, participant()).orElse(null);
            if (guard != null) {
                guard.borrowing(); // its branch keeps the connection
            }
        }
        Connection connection = super.getConnection();
        XaParticipant named = participant.get();
        if (named != null) {
            resources.connected(named);
        }
        return transactions.get().current().isPresent()
                ? connection
                : (Connection) Objects.requireNonNull(ManualBindingCheck.guard(Connection.class, connection));
    }

    @Override
    public void setBeanName(String name) {
        configureDriver.accept(name);
        XaSource source = new Sessions(XaSource.of(new PoolCredentialsXaDataSource(database, pool)), pool);
        participant.set(
                resources.register(name, source, database.getClass().getName().startsWith(RELEASING_DRIVER)));
        resources.addPool(name, pool, () -> Optional.of(() -> {}), () -> {});
        resources.recoverAtStartup(new StartupRecovery.Pool(
                name, participant(), () -> resources.hasBranches(name, source), transactions::get));
        if (pool.getPoolName() == null) {
            pool.setPoolName(name);
        }
    }

    @Override
    public void destroy() {
        pool.close();
        XaParticipant named = participant.get();
        if (named != null) {
            named.close();
        }
    }

    /** The XA database behind a data source. Also finds the current target of a router, which Spring Boot does not unwrap to a class. */
    static Optional<LocalXaBranches.Database> databaseBehind(DataSource dataSource) {
        try {
            EnlistingDataSource unwrapped = DataSourceUnwrapper.unwrap(dataSource, EnlistingDataSource.class);
            EnlistingDataSource target = unwrapped != null ? unwrapped : dataSource.unwrap(EnlistingDataSource.class);
            return Optional.of(new LocalXaBranches.Database(target.participant(), target::getConnection, target));
        } catch (SQLException | IllegalStateException noXaTarget) {
            return Optional.empty();
        }
    }

    static XaParticipant named(@Nullable XaParticipant participant) {
        if (participant == null) {
            throw new IllegalStateException(
                    "An XA resource has to be a bean: its name is how another process finds the branches in it");
        }
        return participant;
    }

    private record Sessions(XaSource logins, HikariDataSource pool) implements RenewableSource {

        @Override
        public Session open() throws Exception {
            return logins.open();
        }

        @Override
        public Duration lifetime() {
            return Duration.ofMillis(pool.getMaxLifetime());
        }
    }
}
