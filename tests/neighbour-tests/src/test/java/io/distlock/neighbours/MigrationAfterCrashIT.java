package io.distlock.neighbours;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.TransactionEngineCustomizer;
import io.distlock.txn.autoconfigure.http.TargetAddresses;
import io.distlock.txn.engine.TransactionListener;
import io.distlock.txn.spi.OnePhaseParticipant;
import io.distlock.txn.spi.TransactionParticipant;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.flyway.autoconfigure.FlywayMigrationStrategy;
import org.springframework.boot.jdbc.XADataSourceWrapper;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Primary;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.context.support.StaticMessageSource;
import org.springframework.core.SpringProperties;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.modulith.events.core.EventPublicationRepository;
import org.springframework.modulith.events.core.EventSerializer;
import org.springframework.modulith.events.core.PublicationTargetIdentifier;
import org.springframework.modulith.events.core.TargetEventPublication;

/** An initiator stops between its decision and phase two, and returns with a migration that has a lock timeout. */
@Tag("database")
@ParameterizedClass(name = "JTA: {0}")
@ValueSource(booleans = {false, true})
class MigrationAfterCrashIT {

    private static final AtomicInteger DATABASES = new AtomicInteger();

    private static DatabaseServer server;

    private final String database = "shop" + DATABASES.incrementAndGet();

    @Parameter
    boolean isJta;

    @BeforeAll
    static void start() {
        server = DatabaseServer.start(
                DatabaseServer.isPostgres() ? Map.of("max_prepared_transactions", "50") : Map.of());
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void flywayFollowsTheRecovery() {
        FlywayMigrationStrategy alter =
                flyway -> new JdbcTemplate(flyway.getConfiguration().getDataSource())
                        .execute("ALTER TABLE purchase ADD COLUMN note INT");

        crashed()
                .withPropertyValues("spring.flyway.enabled=true")
                .withBean(FlywayMigrationStrategy.class, () -> alter)
                .run(context -> assertMigrated(context.getBean(JdbcTemplate.class)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"shared", "service"})
    void addressesThatNeedTheMigrationDoNotPrecedeTheRecovery(String scope) {
        ApplicationContextRunner application = application()
                .withPropertyValues(
                        "distlock.txn.log.scope=" + scope,
                        "distlock.txn.services=" + database,
                        "distlock.txn.secret=a-secret-for-tests-of-32-bytes-or-more");
        crash(application, context -> context.getBean(JdbcTemplate.class).update("INSERT INTO purchase VALUES (1)"));
        AtomicInteger attempts = new AtomicInteger();
        FlywayMigrationStrategy alter = flyway -> {
            attempts.incrementAndGet();
            new JdbcTemplate(flyway.getConfiguration().getDataSource())
                    .execute("ALTER TABLE purchase ADD COLUMN note INT");
        };

        application
                .withPropertyValues("spring.flyway.enabled=true")
                .withBean("first", Object.class, Object::new, definition -> definition.setDependsOn("dataSource"))
                .withBean(FlywayMigrationStrategy.class, () -> alter)
                .withBean(
                        TargetAddresses.class,
                        () -> (name, configured) -> configured,
                        definition -> definition.setDependsOn("jdbcTemplate"))
                .run(context -> assertMigrated(context.getBean(JdbcTemplate.class)));

        assertThat(attempts).hasValue(1);
    }

    @Test
    void laterBeanCanConfigureAPoolAfterItsRecovery() {
        crashed().withBean(LateSettings.class).run(context -> assertThat(context)
                .hasNotFailed());
    }

    @Test
    void liquibaseFollowsTheRecovery() {
        crashed()
                .withPropertyValues(
                        "spring.liquibase.enabled=true",
                        "spring.liquibase.analytics-enabled=false",
                        "spring.liquibase.change-log=classpath:alter-purchase.sql")
                .run(context -> assertMigrated(context.getBean(JdbcTemplate.class)));
    }

    @Test
    void flywayThatMigratesInItsFactoryMethodFollowsTheRecovery() {
        crashed()
                .withUserConfiguration(MigratingFactoryMethod.class)
                .run(context -> assertMigrated(context.getBean(JdbcTemplate.class)));
    }

    /** Spring reads the property when it initializes its class, so this JVM does not stop. */
    @Test
    void flywayWithItsOwnConnectionsFollowsTheRecoveryInATrainingRun() throws ClassNotFoundException {
        ApplicationContextRunner application = crashed()
                .withBean(
                        Flyway.class,
                        () -> {
                            try (HikariDataSource own = pool()) {
                                return new MigratingFactoryMethod().flyway(own);
                            }
                        },
                        definition -> definition.setDependsOn("dataSource"));
        Class.forName(DefaultLifecycleProcessor.class.getName());

        SpringProperties.setProperty(DefaultLifecycleProcessor.EXIT_PROPERTY_NAME, "onRefresh");
        try {
            application.run(context -> assertMigrated(context.getBean(JdbcTemplate.class)));
        } finally {
            SpringProperties.setProperty(DefaultLifecycleProcessor.EXIT_PROPERTY_NAME, null);
        }
    }

    /** Spring creates a bean of this name early and holds its singleton lock meanwhile, as it does for the filters of a web server. */
    @Test
    void codeWithItsOwnConnectionFollowsTheRecoveryUnderTheSingletonLock() {
        crashed()
                .withBean(
                        "messageSource",
                        StaticMessageSource.class,
                        () -> {
                            try (HikariDataSource own = pool()) {
                                new JdbcTemplate(own).execute("ALTER TABLE purchase ADD COLUMN note INT");
                            }
                            return new StaticMessageSource();
                        },
                        definition -> definition.setDependsOn("dataSource"))
                .run(context -> assertMigrated(context.getBean(JdbcTemplate.class)));
    }

    /** Recovery could not create them under that lock, if a branch of another service appeared meanwhile. */
    @Test
    void beansForLogRequestsPrecedeCodeUnderTheSingletonLock() {
        ApplicationContextRunner application = application()
                .withPropertyValues(
                        "distlock.txn.services=" + database,
                        "distlock.txn.secret=a-secret-for-tests-of-32-bytes-or-more");
        crash(application, context -> context.getBean(JdbcTemplate.class).update("INSERT INTO purchase VALUES (1)"));
        List<String> created = new CopyOnWriteArrayList<>();

        application
                .withBean(TargetAddresses.class, () -> {
                    created.add("addresses");
                    return (name, configured) -> configured;
                })
                .withBean(
                        "messageSource",
                        StaticMessageSource.class,
                        () -> {
                            created.add("messageSource");
                            return new StaticMessageSource();
                        },
                        definition -> definition.setDependsOn("dataSource"))
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(created).containsExactly("addresses", "messageSource");
    }

    @Test
    void recoveryStartsOnceTheDataSourceOfItsLogIsCreated() {
        crashed()
                .withPropertyValues("distlock.txn.log.jdbc.data-source=wrapper")
                .withUserConfiguration(WrapperForLog.class, MigratingFactoryMethod.class)
                .run(context -> assertMigrated(context.getBean(JdbcTemplate.class)));
    }

    @Test
    void modulithInitializesItsSchemaAfterTheRecovery() throws ClassNotFoundException {
        ApplicationContextRunner application = application()
                .withConfiguration(AutoConfigurations.of(Class.forName(
                        "org.springframework.modulith.events.jdbc.JdbcEventPublicationAutoConfiguration")))
                .withBean(EventSerializer.class, TextEvents::new);

        crash(application, context -> context.getBean(EventPublicationRepository.class)
                .create(TargetEventPublication.of("purchased", PublicationTargetIdentifier.of("shipping"))));

        application.run(context -> assertThat(
                        context.getBean(EventPublicationRepository.class).findIncompletePublications())
                .hasSize(1));
    }

    @Test
    void listenersLearnOfTheBranchesThatWereRecoveredBeforeTheyExisted() {
        List<String> recovered = new CopyOnWriteArrayList<>();
        TransactionListener listener = new TransactionListener() {
            @Override
            public void recovered(BranchId branch, boolean committed) {
                recovered.add(branch.participant());
            }
        };

        crashed().withBean(TransactionListener.class, () -> listener).run(context -> await().atMost(TestTimeout.LIMIT)
                .untilAsserted(() -> assertThat(recovered).contains(database + ":dataSource", database + ":second")));
    }

    private static void assertMigrated(JdbcTemplate jdbc) {
        assertThat(jdbc.queryForList("SELECT id FROM purchase WHERE note IS NULL", Integer.class))
                .containsExactly(1);
    }

    private ApplicationContextRunner crashed() {
        ApplicationContextRunner application = application();
        crash(application, context -> context.getBean(JdbcTemplate.class).update("INSERT INTO purchase VALUES (1)"));
        return application;
    }

    private ApplicationContextRunner application() {
        server.createDatabase(database);
        ApplicationContextRunner application = JdbcApplication.runner()
                .withPropertyValues(
                        "spring.application.name=" + database,
                        "distlock.store=memory",
                        "distlock.txn.xa.carry-decisions=false",
                        "distlock.txn.recovery.interval=200ms",
                        "distlock.txn.completion-timeout=100ms",
                        "distlock.txn.shutdown-timeout=100ms");
        if (isJta) {
            return application
                    .withPropertyValues(
                            "distlock.txn.xa.enabled=true",
                            "test.url=" + server.jdbcUrl(database),
                            "spring.datasource.hikari.minimum-idle=1",
                            "spring.datasource.hikari.connection-init-sql=" + lockTimeout())
                    .withUserConfiguration(XaPools.class);
        }
        return application
                .withPropertyValues(
                        "distlock.txn.services=" + database,
                        "distlock.txn.secret=a-secret-for-tests-of-32-bytes-or-more")
                .withBean("dataSource", HikariDataSource.class, this::pool, definition -> {
                    definition.setPrimary(true);
                    definition.setLazyInit(true);
                })
                .withBean("second", HikariDataSource.class, this::pool, definition -> definition.setLazyInit(true));
    }

    /** Leaves the work in a prepared branch with a recorded commit. */
    private static void crash(ApplicationContextRunner application, Consumer<ApplicationContext> work) {
        application.withBean(FailingCommits.class).run(context -> {
            JdbcTemplate second = new JdbcTemplate(context.getBean("second", DataSource.class));
            second.execute("CREATE TABLE purchase (id INT)");
            second.execute("CREATE TABLE payment (id INT)");
            context.getBean(TransactionCoordinator.class).execute(TransactionOptions.of("purchase"), () -> {
                work.accept(context);
                return second.update("INSERT INTO payment VALUES (1)");
            });
        });
        assertThat(server.preparedTransactions()).isGreaterThanOrEqualTo(2);
    }

    private HikariDataSource pool() {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(server.jdbcUrl(database));
        pool.setUsername(DatabaseServer.isPostgres() ? "postgres" : null);
        pool.setMinimumIdle(1);
        pool.setConnectionInitSql(lockTimeout());
        return pool;
    }

    private static String lockTimeout() {
        return DatabaseServer.isPostgres()
                ? "SET lock_timeout = '5s'"
                : "SET lock_wait_timeout = 5, innodb_lock_wait_timeout = 5";
    }

    /** Lazy, so that the first bean that needs a pool creates it, as with Spring Boot's own. */
    @Lazy
    static class XaPools {

        @Bean
        @Primary
        DataSource dataSource(XADataSourceWrapper wrapper, @Value("${test.url}") String url) throws Exception {
            return wrapper.wrapDataSource(DatabaseUrl.xaDataSource(url));
        }

        @Bean
        DataSource second(XADataSourceWrapper wrapper, @Value("${test.url}") String url) throws Exception {
            return wrapper.wrapDataSource(DatabaseUrl.xaDataSource(url));
        }
    }

    static class MigratingFactoryMethod {

        @Bean
        Flyway flyway(DataSource dataSource) {
            Flyway flyway = Flyway.configure()
                    .dataSource(dataSource)
                    .locations("classpath:alter-purchase")
                    .baselineOnMigrate(true)
                    .load();
            flyway.migrate();
            return flyway;
        }
    }

    static class WrapperForLog {

        @Bean
        DataSource wrapper(DataSource dataSource) {
            return new DelegatingDataSource(dataSource);
        }
    }

    static class TextEvents implements EventSerializer {

        @Override
        public Object serialize(Object event) {
            return event;
        }

        @Override
        public <T> T deserialize(Object serialized, Class<T> type) {
            return type.cast(serialized);
        }
    }

    static class FailingCommits implements TransactionEngineCustomizer {

        @Override
        public TransactionParticipant participant(String log, TransactionParticipant participant) {
            Class<?> type = participant instanceof OnePhaseParticipant
                    ? OnePhaseParticipant.class
                    : TransactionParticipant.class;
            return (TransactionParticipant)
                    Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                        if (Set.of("commit", "obey").contains(method.getName())) {
                            throw new IOException("Connection lost");
                        }
                        return method.invoke(participant, arguments);
                    });
        }
    }

    static class LateSettings {

        LateSettings(DataSource dataSource) throws SQLException {
            dataSource.unwrap(HikariDataSource.class).setConnectionTestQuery("SELECT 1");
        }
    }
}
