package io.distlock.microservices.joined;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.DatabaseServer;
import io.distlock.lock.DistributedLock;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.ServiceMode;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.servlet.Filter;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.hibernate.cfg.AvailableSettings;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.hibernate.engine.jdbc.connections.spi.AbstractDataSourceBasedMultiTenantConnectionProviderImpl;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernatePropertiesCustomizer;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.function.ThrowingConsumer;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** A running service with JPA, tenants and an after-commit executor, which runs code from a test. */
final class OrdinaryService {

    /** Hibernate's connection provider selects this tenant's schema with SQL. */
    static final ThreadLocal<String> TENANT = ThreadLocal.withInitial(() -> OrdinaryService.NO_TENANT);

    /** The request attribute with an action that the outermost filter runs last. */
    static final String AFTER_REQUEST = "afterRequest";

    private static final String NO_TENANT = "none";

    final ConfigurableApplicationContext context;
    final DataSource pool;
    final JdbcTemplate jdbc;
    final EntityManager entities;

    /** Connects outside the pool. */
    final JdbcClient observer;

    final String tenant;

    OrdinaryService(Cluster cluster, String name, ServiceMode mode, String... targets) {
        this.observer = cluster.jdbc(name);
        this.tenant = "acme_" + name;
        Stream.of(
                        "CREATE TABLE entry (id VARCHAR(80) PRIMARY KEY)",
                        "CREATE TABLE movement (id BIGINT PRIMARY KEY)",
                        "CREATE TABLE hibernate_sequences (sequence_name VARCHAR(80) PRIMARY KEY, next_val BIGINT)",
                        "CREATE TABLE counter (n BIGINT)",
                        "INSERT INTO counter VALUES (0)",
                        "CREATE SCHEMA " + tenant,
                        "CREATE TABLE " + tenant + ".entry (id VARCHAR(80) PRIMARY KEY)")
                .forEach(sql -> observer.sql(sql).update());
        Stream<String> settings = Stream.of(
                mode.configuration(),
                "spring.datasource.url=" + cluster.url(name).replace("jdbc:mariadb:", "jdbc:mariadb:sequential:"),
                "spring.jpa.open-in-view=false",
                "distlock.txn.lock-wait=1s");
        this.context = cluster.start(
                name,
                Application.class,
                Stream.concat(settings, Stream.of(targets)).toArray(String[]::new));
        this.pool = context.getBean(DataSource.class);
        this.jdbc = new JdbcTemplate(pool);
        this.entities =
                SharedEntityManagerCreator.createSharedEntityManager(context.getBean(EntityManagerFactory.class));
    }

    /** Runs code directly if this service is the caller, and otherwise in a request. */
    void runFor(OrdinaryService caller, Runnable code) {
        if (caller.equals(this)) {
            code.run();
            return;
        }
        prepare(code);
        caller.context
                .getBean(RestClient.Builder.class)
                .build()
                .post()
                .uri(Cluster.address(context) + "/work")
                .retrieve()
                .toBodilessEntity();
    }

    /** Sets the code of the next request to {@code /work}. */
    void prepare(Runnable code) {
        context.getBean(Handler.class).next = code;
    }

    void insert(String id) {
        jdbc.update("INSERT INTO entry VALUES (?)", id);
    }

    List<String> entries() {
        return observer.sql("SELECT id FROM entry ORDER BY id")
                .query((row, number) -> row.getString(1))
                .list();
    }

    TransactionTemplate template() {
        return new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
    }

    void required(Runnable code) {
        in(Propagation.REQUIRED, code);
    }

    void in(Propagation propagation, Runnable code) {
        TransactionTemplate template = template();
        template.setPropagationBehavior(propagation.value());
        template.executeWithoutResult(status -> code.run());
    }

    void withConnection(ThrowingConsumer<Connection> code) {
        try (Connection connection = pool.getConnection()) {
            code.accept(connection);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the distinct results of a query in all idle sessions of the pool. */
    Set<String> inEachSession(String query) throws SQLException {
        Set<String> results = new HashSet<>();
        queryEach(pool.unwrap(HikariDataSource.class).getHikariPoolMXBean().getIdleConnections(), query, results);
        return results;
    }

    static JdbcTemplate on(Connection connection) {
        return new JdbcTemplate(new SingleConnectionDataSource(connection, true));
    }

    private void queryEach(int remaining, String query, Set<String> results) {
        withConnection(connection -> {
            results.add(on(connection).queryForObject(query, String.class));
            if (remaining > 1) {
                queryEach(remaining - 1, query, results);
            }
        });
    }

    @EnableAutoConfiguration
    @Import({Handler.class, Locked.class, Step.class})
    static class Application {

        @Bean
        PersistenceManagedTypes managedTypes() {
            return PersistenceManagedTypes.of(Movement.class.getName());
        }

        @Bean
        HibernatePropertiesCustomizer tenants(DataSource pool) {
            return properties -> {
                properties.put(AvailableSettings.MULTI_TENANT_CONNECTION_PROVIDER, new Tenants(pool));
                properties.put(AvailableSettings.MULTI_TENANT_IDENTIFIER_RESOLVER, new Tenants(pool));
            };
        }

        @Bean
        FilterRegistrationBean<Filter> outermostFilter() {
            FilterRegistrationBean<Filter> filter = new FilterRegistrationBean<>((request, response, chain) -> {
                chain.doFilter(request, response);
                if (request.getAttribute(AFTER_REQUEST) instanceof Runnable action) {
                    action.run();
                }
            });
            filter.setOrder(Ordered.HIGHEST_PRECEDENCE);
            return filter;
        }
    }

    @RestController
    static class Handler {

        private volatile Runnable next = () -> {};

        @PostMapping("/work")
        void work() {
            next.run();
        }
    }

    static class Locked {

        @DistributedLock(name = "counter", waitTime = "1m")
        @Transactional
        public void run() {}
    }

    @TccParticipant("step")
    static class Step {

        @Try(compensating = true)
        public void run() {}

        @Cancel
        public void undo() {}
    }

    @Entity(name = "movement")
    static class Movement {

        @Id
        @GeneratedValue(strategy = GenerationType.TABLE)
        Long id;
    }

    /** Registers one synchronization for all actions of a transaction, as many applications do. */
    static final class AfterCommitExecutor {

        @SuppressWarnings("ThreadLocalUsage") // a singleton bean in applications
        final ThreadLocal<List<Runnable>> actions = new ThreadLocal<>();

        void execute(Runnable action) {
            if (actions.get() == null) {
                actions.set(new ArrayList<>());
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        actions.get().forEach(Runnable::run);
                    }

                    @Override
                    public void afterCompletion(int status) {
                        actions.remove();
                    }
                });
            }
            actions.get().add(action);
        }
    }

    private static final class Tenants extends AbstractDataSourceBasedMultiTenantConnectionProviderImpl<String>
            implements CurrentTenantIdentifierResolver<String> {

        private static final long serialVersionUID = 1L;
        private static final String SELECT = DatabaseServer.isPostgres() ? "SET search_path TO " : "USE ";

        private final transient DataSource pool;

        Tenants(DataSource pool) {
            this.pool = pool;
        }

        @Override
        public Connection getConnection(String tenant) throws SQLException {
            Connection connection = pool.getConnection();
            if (!tenant.equals(NO_TENANT)) {
                on(connection).execute(SELECT + tenant);
            }
            return connection;
        }

        @Override
        public void releaseConnection(String tenant, Connection connection) throws SQLException {
            try (connection) {
                if (!tenant.equals(NO_TENANT)) {
                    on(connection)
                            .execute(SELECT
                                    + (DatabaseServer.isPostgres() ? "public" : tenant.replace("acme_", "") + "_db"));
                }
            }
        }

        @Override
        protected DataSource selectAnyDataSource() {
            return pool;
        }

        @Override
        protected DataSource selectDataSource(String tenant) {
            return pool;
        }

        @Override
        public String resolveCurrentTenantIdentifier() {
            return TENANT.get();
        }

        @Override
        public boolean validateExistingCurrentSessions() {
            return false;
        }
    }
}
