package io.distlock.txn.autoconfigure.joined;

import io.distlock.spring.jdbc.ReservedPool;
import io.distlock.txn.autoconfigure.StartupRecovery;
import io.distlock.txn.autoconfigure.database.PoolSettings;
import io.distlock.txn.autoconfigure.database.XaProperties;
import io.distlock.txn.autoconfigure.database.XaResources;
import io.distlock.txn.log.jdbc.JdbcDecisionLog;
import io.distlock.txn.spi.DecisionLog;
import io.distlock.txn.xa.JoinedPool;
import io.distlock.txn.xa.RenewableSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.springframework.util.function.SingletonSupplier;

/** One physical pool of the application, as an XA resource. Thread-safe. */
final class JoinedDatabase implements AutoCloseable {

    private static final String SESSIONS = "distlock-txn-sessions";
    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(10);

    private final String name;
    private final DataSource target;
    private final XaResources resources;
    private final JoinedPool pool;
    private final SingletonSupplier<Optional<ReservedPool>> reserved;

    /** The beans that always connect to this pool. */
    private final List<DataSource> fronts = new CopyOnWriteArrayList<>();

    private final boolean carriesDecisions;

    private volatile boolean hasOpenedSession;

    /** The reserved pool once it is in use. Unlike the supplier, it never blocks. */
    private volatile Optional<ReservedPool> used = Optional.empty();

    JoinedDatabase(String name, DataSource target, XaResources resources, XaProperties properties) {
        this.name = name;
        this.target = target;
        this.resources = resources;
        this.carriesDecisions = properties.carryDecisions();
        this.reserved =
                SingletonSupplier.of(() -> ReservedPool.like(target, SESSIONS, properties.sessions(), SESSION_TIMEOUT)
                        .map(sessions -> sessions.withHousekeeper(resources.housekeeper())));
        this.pool = new JoinedPool(resources.register(name, new Sessions(), false), target);
        resources.addPool(
                name,
                target,
                () -> reserved.obtain().map(sessions -> sessions::disconnect),
                () -> used.ifPresent(ReservedPool::followMetrics));
        resources.recoverAtStartup(new StartupRecovery.Pool(name, pool.participant(), this::hasBranches, () -> {}));
    }

    String name() {
        return name;
    }

    DataSource target() {
        return target;
    }

    JoinedPool pool() {
        return pool;
    }

    void connected() {
        resources.connected(pool.participant());
    }

    void addFront(DataSource bean) {
        fronts.add(bean);
    }

    /** The first bean that connects to this pool, by which other parts of distlock know it. */
    DataSource front() {
        return fronts.isEmpty() ? target : fronts.get(0);
    }

    boolean isBehind(DataSource bean) {
        return fronts.contains(bean);
    }

    /** The log, if a local transaction of this pool can record its decisions. */
    Optional<JdbcDecisionLog> carrierOf(DecisionLog log) {
        return carriesDecisions
                        && log instanceof JdbcDecisionLog jdbc
                        && fronts.stream().anyMatch(jdbc::livesIn)
                ? Optional.of(jdbc)
                : Optional.empty();
    }

    @Override
    public void close() {
        pool.participant().close();
        if (hasOpenedSession) {
            reserved.obtain().ifPresent(ReservedPool::close);
        }
    }

    /** Connects only through a temporary copy of a HikariCP pool. Any other would start, and later beans could not configure it. */
    private boolean hasBranches() throws Exception {
        Optional<ReservedPool> copy = ReservedPool.urlOf(target)
                .flatMap(url -> ReservedPool.like(target, "distlock-txn-startup", 1, SESSION_TIMEOUT));
        try {
            return copy.isPresent()
                    && resources.hasBranches(
                            name, JoinedPool.sessionsOf(copy.get().dataSource()::getConnection));
        } finally {
            copy.ifPresent(ReservedPool::close);
        }
    }

    /** Phase two must not wait for a pool that is exhausted by the calls which it would unblock. */
    private Connection openSession() throws SQLException {
        hasOpenedSession = true;
        used = reserved.obtain();
        return used.map(ReservedPool::dataSource).orElse(target).getConnection();
    }

    private final class Sessions implements RenewableSource {

        @Override
        public Session open() throws Exception {
            return JoinedPool.sessionsOf(JoinedDatabase.this::openSession).open();
        }

        @Override
        public Duration lifetime() {
            return reserved.obtain()
                    .map(ReservedPool::lifetime)
                    .orElseGet(() -> PoolSettings.lifetime(PoolSettings.poolOf(target)));
        }

        @Override
        public boolean hasCapacity() {
            return !isShared() || PoolSettings.hasCapacity(PoolSettings.poolOf(target));
        }

        @Override
        public boolean isExhausted() {
            return isShared() && PoolSettings.isExhausted(PoolSettings.poolOf(target));
        }

        @Override
        public int requestSpare() {
            return reserved.obtain().map(ReservedPool::requestSpare).orElse(Integer.MAX_VALUE);
        }

        @Override
        public boolean isShared() {
            return reserved.obtain().isEmpty();
        }

        @Override
        public void evictConnections() {
            reserved.obtain().ifPresent(ReservedPool::disconnect);
        }
    }
}
