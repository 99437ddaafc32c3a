package io.distlock.txn.autoconfigure.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.DatabaseServer;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import io.distlock.txn.autoconfigure.jdbc.DistributedTransactionJdbcAutoConfiguration;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.Fence;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionOperations;

/** Try/confirm/cancel beans of both fence styles in a real database, with the log in it. */
@Tag("database")
class TccDatabaseIT {

    static final AutoConfigurations CONFIGURATION = AutoConfigurations.of(
            DataSourceTransactionManagerAutoConfiguration.class,
            JdbcTemplateAutoConfiguration.class,
            TransactionAutoConfiguration.class,
            DistributedTransactionAutoConfiguration.class,
            DistributedTransactionAdviceAutoConfiguration.class,
            DistributedTransactionJdbcAutoConfiguration.class,
            DistributedTransactionTccAutoConfiguration.class);

    private static DatabaseServer server;

    private final JdbcTemplate database = new JdbcTemplate(server.dataSource());
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(CONFIGURATION)
            .withUserConfiguration(Application.class)
            .withPropertyValues("distlock.txn.log.jdbc.initialize-schema=always");

    @BeforeAll
    static void start() {
        server = DatabaseServer.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void createTables() {
        database.execute("DROP TABLE IF EXISTS stock, distlock_txn_branch");
        database.execute("CREATE TABLE stock (sku VARCHAR(20) PRIMARY KEY, free INT, reserved INT)");
        database.execute("INSERT INTO stock VALUES ('apple', 10, 0)");
    }

    @Test
    void bothAreConfirmed() {
        runner.withPropertyValues("distlock.txn.tcc.initialize-schema=always").run(context -> {
            context.getBean(Orders.class).order(3, false);

            assertThat(stock()).containsExactly(7, 0);
            assertThat(context.getBean(Mail.class).told()).containsExactly("announce 3", "send 3");
            assertThat(states())
                    .containsExactlyInAnyOrderEntriesOf(
                            Map.of("stock.reserve", "CONFIRMED", "mail.announce", "CONFIRMED"));
        });
    }

    @Test
    void bothAreCancelled() {
        runner.withPropertyValues("distlock.txn.tcc.initialize-schema=always").run(context -> {
            assertThatExceptionOfType(IllegalArgumentException.class)
                    .isThrownBy(() -> context.getBean(Orders.class).order(3, true));

            assertThat(stock()).containsExactly(10, 0);
            assertThat(context.getBean(Mail.class).told()).containsExactly("announce 3", "withdraw 3");
            assertThat(states())
                    .containsExactlyInAnyOrderEntriesOf(
                            Map.of("stock.reserve", "CANCELLED", "mail.announce", "CANCELLED"));
        });
    }

    @Test
    void failedTryLeavesNothingInItsDatabaseAndWithdrawsWhatWentOut() {
        runner.withPropertyValues("distlock.txn.tcc.initialize-schema=always").run(context -> {
            assertThatExceptionOfType(IllegalStateException.class)
                    .isThrownBy(() -> context.getBean(Orders.class).order(11, false))
                    .withMessage("sold out");

            assertThat(stock()).containsExactly(10, 0);
            assertThat(context.getBean(Mail.class).told()).containsExactly("announce 11", "withdraw 11");
        });
    }

    @Test
    void tableIsNotCreatedInARealDatabaseUnlessAskedForAndItsLackFailsTheStart() {
        runner.run(context -> assertThat(context)
                .getFailure()
                .rootCause()
                .isInstanceOf(TransactionConfigurationException.class)
                .hasMessageContaining("distlock_txn_branch"));
    }

    @Test
    void onePropertyCreatesAllTablesAlsoWhereInstancesStartTogether() {
        database.execute(
                "DROP TABLE IF EXISTS distlock_txn_decision, distlock_txn_lease, distlock_txn_owner, distlock_txn_log");
        ApplicationContextRunner application = new ApplicationContextRunner()
                .withConfiguration(CONFIGURATION)
                .withUserConfiguration(Application.class)
                .withPropertyValues("distlock.initialize-schema=always");
        List<CompletableFuture<Void>> instances = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            instances.add(CompletableFuture.runAsync(() -> application.run(context -> {
                assertThat(context).hasNotFailed();
                context.getBean(Orders.class).order(1, false);
            })));
        }

        CompletableFuture.allOf(instances.toArray(CompletableFuture<?>[]::new)).join();

        assertThat(stock()).containsExactly(7, 0);
    }

    @Test
    void lackOfAllTablesIsToldOnceWithAllThatHelps() {
        database.execute(
                "DROP TABLE IF EXISTS distlock_txn_decision, distlock_txn_lease, distlock_txn_owner, distlock_txn_log");

        new ApplicationContextRunner()
                .withConfiguration(CONFIGURATION)
                .withUserConfiguration(Application.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOfSatisfying(
                                TransactionConfigurationException.class, failure -> assertThat(failure.action())
                                        .contains(
                                                "distlock.initialize-schema=always",
                                                "io/distlock/txn/decision-log-%s.sql".formatted(server.platform()),
                                                "io/distlock/txn/branch-%s.sql".formatted(server.platform()))));
    }

    /** Each keeps a connection for its order while its reservation needs another one. */
    @Test
    void hundredCallersShareAPoolOfTen() throws Exception {
        database.execute("CREATE TABLE IF NOT EXISTS orders (pieces INT)");
        database.execute("UPDATE stock SET free = 100");
        runner.withUserConfiguration(Pooled.class)
                .withPropertyValues("distlock.txn.tcc.initialize-schema=always")
                .run(context -> {
                    CountDownLatch all = new CountDownLatch(100);
                    List<CompletableFuture<Void>> callers = new ArrayList<>();
                    ExecutorService threads = Executors.newFixedThreadPool(100);
                    for (int i = 0; i < 100; i++) {
                        callers.add(CompletableFuture.runAsync(
                                () -> {
                                    all.countDown();
                                    context.getBean(Shop.class).order(all);
                                },
                                threads));
                    }
                    CompletableFuture.allOf(callers.toArray(CompletableFuture<?>[]::new))
                            .get(3, TimeUnit.MINUTES);
                    threads.shutdown();

                    assertThat(stock()).containsExactly(0, 0);
                    assertThat(database.queryForObject("SELECT count(*) FROM orders", Integer.class))
                            .isEqualTo(100);
                });
    }

    private List<Integer> stock() {
        return database.queryForObject(
                "SELECT free, reserved FROM stock", (row, number) -> List.of(row.getInt(1), row.getInt(2)));
    }

    private Map<String, String> states() {
        return database.query("SELECT participant, state FROM distlock_txn_branch", rows -> {
            Map<String, String> states = new HashMap<>();
            while (rows.next()) {
                states.put(rows.getString(1), rows.getString(2));
            }
            return states;
        });
    }

    @Configuration(proxyBeanMethods = false)
    static class Application {

        @Bean
        DataSource dataSource() {
            return server.dataSource();
        }

        @Bean
        Stock stock(JdbcTemplate jdbc) {
            return new Stock(jdbc);
        }

        @Bean
        Mail mail() {
            return new Mail();
        }

        @Bean
        Orders orders(Stock stock, Mail mail) {
            return new Orders(stock, mail);
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Pooled {

        @Bean
        @Primary
        HikariDataSource pool() {
            HikariDataSource pool = new HikariDataSource();
            pool.setDataSource(server.dataSource());
            pool.setMaximumPoolSize(10);
            return pool;
        }

        @Bean
        Shop shop(JdbcTemplate jdbc, TransactionOperations local, Stock stock) {
            return new Shop(jdbc, local, stock);
        }
    }

    static class Shop {

        private final JdbcTemplate jdbc;
        private final TransactionOperations local;
        private final Stock stock;

        Shop(JdbcTemplate jdbc, TransactionOperations local, Stock stock) {
            this.jdbc = jdbc;
            this.local = local;
            this.stock = stock;
        }

        @DistributedTransaction(timeout = "2m")
        public void order(CountDownLatch all) {
            try {
                all.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            local.executeWithoutResult(status -> jdbc.update("INSERT INTO orders VALUES (1)"));
            stock.reserve(1);
        }
    }

    static class Orders {

        private final Stock stock;
        private final Mail mail;

        Orders(Stock stock, Mail mail) {
            this.stock = stock;
            this.mail = mail;
        }

        @DistributedTransaction
        public void order(int pieces, boolean failing) {
            mail.announce(pieces);
            stock.reserve(pieces);
            if (failing) {
                throw new IllegalArgumentException();
            }
        }
    }

    @TccParticipant("stock")
    static class Stock {

        private final JdbcTemplate jdbc;

        Stock(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @Try
        public void reserve(int pieces) {
            if (jdbc.update(
                            "UPDATE stock SET free = free - ?, reserved = reserved + ? WHERE free >= ?",
                            pieces,
                            pieces,
                            pieces)
                    == 0) {
                throw new IllegalStateException("sold out");
            }
        }

        @Confirm
        public void ship(int pieces) {
            jdbc.update("UPDATE stock SET reserved = reserved - ?", pieces);
        }

        @Cancel
        public void release(int pieces) {
            jdbc.update("UPDATE stock SET free = free + ?, reserved = reserved - ?", pieces, pieces);
        }
    }

    /** Works outside of the database. */
    @TccParticipant(name = "mail", fence = Fence.INTENT)
    static class Mail {

        private final List<String> told = new CopyOnWriteArrayList<>();

        public List<String> told() {
            return told;
        }

        @Try
        public void announce(int pieces) {
            told.add("announce " + pieces);
        }

        @Confirm
        public void send(int pieces) {
            told.add("send " + pieces);
        }

        @Cancel
        public void withdraw(int pieces) {
            told.add("withdraw " + pieces);
        }
    }
}
