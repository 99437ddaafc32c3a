package io.distlock.microservices.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.ServiceMode;
import io.distlock.txn.DistributedTransaction;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** {@code distlock.txn.lock-wait} in a called service, an initiator with XA, and an initiator with a local transaction. */
@Tag("database")
@ExtendWith(OutputCaptureExtension.class)
class LockWaitIT {

    private static final String CAUSE = TransactionProblem.LOCK_WAIT_TIMEOUT.tag();
    private static final String SETTING = DatabaseServer.isPostgres()
            ? "SELECT setting::bigint FROM pg_settings WHERE name = 'lock_timeout'"
            : "SELECT @@SESSION.innodb_lock_wait_timeout * 1000";
    private static final int POOL_SIZE = 6;

    private static Cluster cluster;
    private static Service stock;
    private static Service withXa;
    private static Service withoutXa;
    private static long serverDefault;

    private final String id = UUID.randomUUID().toString();

    @BeforeAll
    static void start() {
        cluster = Cluster.joining("order");
        stock = Service.start("stock");
        String target = "distlock.txn.http.targets.stock.url=" + Cluster.address(stock.context());
        withXa = Service.start("order", target);
        withoutXa = Service.start("account", target, ServiceMode.JTA.configuration(), "distlock.txn.xa.enabled=false");
        serverDefault = millis(cluster.jdbc("stock"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    static Stream<Service> initiators() {
        return Stream.of(withXa, withoutXa);
    }

    @ParameterizedTest
    @MethodSource("initiators")
    void deadlockAcrossServicesEndsWithALockTimeout(Service initiator, CapturedOutput output) throws Exception {
        int logged = output.length();
        initiator.insert(id);
        stock.insert(id);
        CyclicBarrier bothHoldOneRow = new CyclicBarrier(2);
        Runnable here = () -> initiator.bean(Counters.class).increment(id);
        Runnable there = () -> initiator.call("/counters/" + id);

        CompletableFuture<Boolean> one = commits(initiator, here, bothHoldOneRow, there);
        CompletableFuture<Boolean> other = commits(initiator, there, bothHoldOneRow, here);
        int committed = (one.get(TestTimeout.SECONDS, TimeUnit.SECONDS) ? 1 : 0)
                + (other.get(TestTimeout.SECONDS, TimeUnit.SECONDS) ? 1 : 0);

        cluster.awaitNothingPrepared();
        assertThat(committed).isLessThan(2);
        assertThat(List.of(initiator.count(id), stock.count(id))).containsOnly(committed);
        assertThat(output.toString().substring(logged)).contains(CAUSE);
    }

    @ParameterizedTest
    @MethodSource("initiators")
    void initiatorThatTimesOutLogsTheLikelyCause(Service initiator, CapturedOutput output) throws Exception {
        int logged = output.length();
        initiator.insert(id);

        try (Connection holder =
                        DatabaseUrl.dataSource(cluster.url(initiator.name())).getConnection();
                Statement statement = holder.createStatement()) {
            holder.setAutoCommit(false);
            statement.executeUpdate("UPDATE counter SET n = 9 WHERE id = '%s'".formatted(id));
            assertThatThrownBy(() -> initiator.inTransaction(() -> {
                        initiator.call("/limit");
                        return initiator.bean(Counters.class).increment(id);
                    }))
                    .isInstanceOf(DataAccessException.class);
        }

        assertThat(output.toString().substring(logged))
                .contains(CAUSE, "distlock.txn.lock-wait in the service that owns the row")
                .contains("a branch in doubt", "an exhausted pool")
                .doesNotContain("likely cause is a deadlock");
        assertThat(output.toString().substring(logged).contains("rows and gaps"))
                .isEqualTo(!DatabaseServer.isPostgres());
    }

    @ParameterizedTest
    @MethodSource("initiators")
    void eachTransactionDrawsOneLimitAndLeavesNoSetting(Service initiator) throws Exception {
        Set<Long> limits = new HashSet<>();

        for (int i = 0; i < 100 && limits.size() < 2; i++) {
            limits.add(initiator.inTransaction(() -> {
                millis(initiator.jdbc()); // enlists the connection before the call
                long called = Long.parseLong(initiator.call("/limit"));
                assertThat(millis(initiator.jdbc())).isEqualTo(called);
                return called;
            }));
        }

        assertThat(limits).hasSize(2).allSatisfy(limit -> assertThat(limit).isBetween(1000L, 2000L));
        assertThat(initiator.settingsInPool()).containsOnly(serverDefault);
        assertThat(stock.settingsInPool()).containsOnly(serverDefault);
    }

    @ParameterizedTest
    @MethodSource("initiators")
    void rollbackLeavesNoSetting(Service initiator) throws Exception {
        assertThatThrownBy(() -> initiator.inTransaction(() -> {
                    initiator.call("/limit");
                    throw new IllegalStateException("limit " + millis(initiator.jdbc()));
                }))
                .hasMessageMatching("limit [12]\\d{3}");

        assertThat(initiator.settingsInPool()).containsOnly(serverDefault);
        assertThat(stock.settingsInPool()).containsOnly(serverDefault);
    }

    @ParameterizedTest
    @MethodSource("initiators")
    void shorterLimitOfTheApplicationStays(Service initiator) throws Exception {
        long shorter = DatabaseServer.isPostgres() ? 300 : 1000;
        if (DatabaseServer.isPooled()) { // a session setting would reach only one of the pooler's sessions
            assertThat(initiator.inTransaction(() -> {
                        initiator
                                .jdbc()
                                .sql("SET LOCAL lock_timeout = " + shorter)
                                .update();
                        initiator.call("/limit");
                        return millis(initiator.jdbc());
                    }))
                    .isEqualTo(shorter);
            return;
        }
        initiator.setInPool(shorter);
        try {
            for (int i = 0; i < 5; i++) {
                assertThat(initiator.inTransaction(() -> {
                            initiator.call("/limit");
                            return millis(initiator.jdbc());
                        }))
                        .isEqualTo(shorter);
            }
            assertThat(initiator.settingsInPool()).containsOnly(shorter);
        } finally {
            initiator.setInPool(serverDefault);
        }
    }

    @Test
    void limitReachesAnEarlierStatementAndSurvivesASavepoint() throws Exception {
        withXa.inTransaction(() -> {
            Connection connection = DataSourceUtils.getConnection(withXa.bean(DataSource.class));
            try (PreparedStatement statement = connection.prepareStatement(SETTING)) {
                Savepoint beforeCall = connection.setSavepoint();
                long limit = Long.parseLong(withXa.call("/limit"));
                assertThat(millis(statement)).isEqualTo(limit).isNotEqualTo(serverDefault);
                connection.rollback(beforeCall);
                assertThat(millis(statement)).isEqualTo(limit);
            }
            return true;
        });
    }

    @ParameterizedTest
    @MethodSource("initiators")
    void plainTransactionIsNotLimited(Service initiator) {
        Long limit = new TransactionTemplate(initiator.bean(PlatformTransactionManager.class))
                .execute(status -> millis(initiator.jdbc()));

        assertThat(limit).isEqualTo(serverDefault);
    }

    private static CompletableFuture<Boolean> commits(
            Service initiator, Runnable first, CyclicBarrier barrier, Runnable second) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return initiator.inTransaction(() -> {
                            first.run();
                            barrier.await(TestTimeout.SECONDS, TimeUnit.SECONDS);
                            second.run();
                            return true;
                        });
                    } catch (Exception e) {
                        return false;
                    }
                },
                task -> new Thread(task).start());
    }

    private static long millis(JdbcClient jdbc) {
        return jdbc.sql(SETTING).query(Long.class).single();
    }

    private static long millis(PreparedStatement setting) throws Exception {
        try (ResultSet row = setting.executeQuery()) {
            row.next();
            return row.getLong(1);
        }
    }

    private interface ConnectionWork {

        void run(Connection connection) throws Exception;
    }

    record Service(String name, ConfigurableApplicationContext context) {

        static Service start(String name, String... properties) {
            Stream<String> common =
                    Stream.of("distlock.txn.lock-wait=2s", "spring.datasource.hikari.maximum-pool-size=" + POOL_SIZE);
            return new Service(
                    name,
                    cluster.start(
                            name,
                            Application.class,
                            Stream.concat(common, Stream.of(properties)).toArray(String[]::new)));
        }

        <T> T bean(Class<T> type) {
            return context.getBean(type);
        }

        JdbcClient jdbc() {
            return bean(JdbcClient.class);
        }

        <T> T inTransaction(Callable<T> work) throws Exception {
            return bean(Transactions.class).run(work);
        }

        String call(String path) {
            return Objects.requireNonNull(bean(RestClient.Builder.class)
                    .build()
                    .post()
                    .uri(Cluster.address(stock.context()) + path)
                    .retrieve()
                    .body(String.class));
        }

        void insert(String id) {
            jdbc().sql("INSERT INTO counter VALUES (?, 0)").param(id).update();
        }

        int count(String id) {
            return jdbc().sql("SELECT n FROM counter WHERE id = ?")
                    .param(id)
                    .query(Integer.class)
                    .single();
        }

        List<Long> settingsInPool() throws Exception {
            List<Long> settings = new ArrayList<>();
            forEachInPool(POOL_SIZE, connection -> {
                try (PreparedStatement statement = connection.prepareStatement(SETTING)) {
                    settings.add(millis(statement));
                }
            });
            return settings;
        }

        void setInPool(long millis) throws Exception {
            forEachInPool(POOL_SIZE, connection -> {
                try (Statement statement = connection.createStatement()) {
                    statement.execute(
                            DatabaseServer.isPostgres()
                                    ? "SET lock_timeout = " + millis
                                    : "SET SESSION innodb_lock_wait_timeout = " + millis / 1000);
                }
            });
        }

        private void forEachInPool(int left, ConnectionWork work) throws Exception {
            if (left > 0) {
                try (Connection connection = bean(DataSource.class).getConnection()) {
                    work.run(connection);
                    forEachInPool(left - 1, work);
                }
            }
        }

        @Override
        public String toString() {
            return name;
        }
    }

    @EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
    @Import({Counters.class, Transactions.class})
    static class Application {}

    static class Transactions {

        @DistributedTransaction(rollbackFor = Exception.class)
        @Transactional
        public <T> T run(Callable<T> work) throws Exception {
            return work.call();
        }
    }

    @RestController
    static class Counters {

        private final JdbcClient jdbc;

        Counters(JdbcClient jdbc) {
            this.jdbc = jdbc;
            jdbc.sql("CREATE TABLE counter (id VARCHAR(80) PRIMARY KEY, n INT)").update();
        }

        @PostMapping("/counters/{id}")
        @Transactional
        public int increment(@PathVariable String id) {
            return jdbc.sql("UPDATE counter SET n = n + 1 WHERE id = ?")
                    .param(id)
                    .update();
        }

        @PostMapping("/limit")
        @Transactional
        public long limit() {
            return millis(jdbc);
        }
    }
}
