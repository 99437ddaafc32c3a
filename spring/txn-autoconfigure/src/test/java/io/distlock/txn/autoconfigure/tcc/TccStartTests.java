package io.distlock.txn.autoconfigure.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import io.distlock.txn.autoconfigure.health.DistributedTransactionHealthContributorAutoConfiguration;
import io.distlock.txn.autoconfigure.manager.SpringTransactionCoordinator;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionOperations;

/** What an application with participants finds when it starts, and says. */
class TccStartTests {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DataSourceTransactionManagerAutoConfiguration.class,
                    JdbcTemplateAutoConfiguration.class,
                    TransactionAutoConfiguration.class,
                    DistributedTransactionAutoConfiguration.class,
                    DistributedTransactionAdviceAutoConfiguration.class,
                    DistributedTransactionTccAutoConfiguration.class,
                    DistributedTransactionHealthContributorAutoConfiguration.class))
            .withUserConfiguration(Application.class)
            .withPropertyValues("distlock.txn.log.type=memory", "distlock.txn.log.memory.allowed=true");

    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    /** The tests have it switched off. */
    @BeforeEach
    void listen() {
        loggers().forEach(logger -> logger.setLevel(Level.WARN));
        log.start();
        loggers().forEach(logger -> logger.addAppender(log));
    }

    @AfterEach
    void leave() {
        loggers().forEach(logger -> logger.detachAppender(log));
        loggers().forEach(logger -> logger.setLevel(null));
    }

    private List<String> warnings() {
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    private static Stream<Logger> loggers() {
        return Stream.of("io.distlock.txn.autoconfigure", "io.distlock.problems")
                .map(name -> (Logger) LoggerFactory.getLogger(name));
    }

    @Test
    void changedArgumentIsRejectedUnlessItIsAccepted() {
        ApplicationContextRunner tagging = runner.withBean(Tags.class);

        tagging.withPropertyValues("distlock.diagnostics.warn=tcc.argument-changed")
                .run(context -> assertThat(
                                tag(context.getBean(TransactionCoordinator.class), context.getBean(Tags.class)))
                        .isOne());
        tagging.run(context -> assertThatThrownBy(
                        () -> tag(context.getBean(TransactionCoordinator.class), context.getBean(Tags.class)))
                .hasMessageContainingAll(TccProblem.ARGUMENT_CHANGED.tag(), "argument 1.state "));
    }

    private static int tag(TransactionCoordinator coordinator, Tags tags) throws Exception {
        return coordinator.execute(TransactionOptions.of("tag"), () -> tags.add(Map.of("state", Thread.State.NEW)));
    }

    @Test
    void annotationsMayStandOnTheInterface() {
        runner.run(context -> {
            context.getBean(SpringTransactionCoordinator.class).execute(TransactionOptions.of("order"), () -> {
                context.getBean(Stock.class).reserve(3);
                return "";
            });

            assertThat(context.getBean(JdbcTemplate.class).queryForList("SELECT step FROM steps", String.class))
                    .containsExactly("reserve 3", "ship 3");
        });
    }

    @Test
    void openBranchesWithoutParticipantAreTold() {
        runner.withPropertyValues("distlock.txn.tcc.cleanup-interval=20ms").run(context -> {
            HealthIndicator health = context.getBean(HealthIndicator.class);
            context.getBean(JdbcTemplate.class)
                    .update(
                            "INSERT INTO distlock_txn_branch VALUES"
                                    + " ('0000000000000001-0000000000000002-3', '1', 'stock.take', 'TRIED', '{}', now(), now(), 0)");

            await().atMost(TestTimeout.LIMIT)
                    .until(() -> health.health().getDetails().containsKey("openBranchesWithoutParticipant"));

            assertThat(warnings()).anySatisfy(warning -> assertThat(warning)
                    .startsWith("1 ")
                    .contains(TccProblem.UNKNOWN_PARTICIPANT.tag(), "'stock.take'"));
            assertThat(health.health().getDetails())
                    .containsEntry("openBranchesWithoutParticipant", Map.of("stock.take", 1));
        });
    }

    @Test
    void failingCleanupWarnsOnceAndShowsInHealthUntilItSucceeds() {
        runner.withPropertyValues("distlock.txn.tcc.cleanup-interval=20ms").run(context -> {
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            HealthIndicator health = context.getBean(HealthIndicator.class);

            jdbc.execute("ALTER TABLE distlock_txn_branch RENAME TO hidden");
            await().atMost(TestTimeout.LIMIT)
                    .until(() -> health.health().getDetails().containsKey("cleanupFailure"));
            jdbc.execute("ALTER TABLE hidden RENAME TO distlock_txn_branch");
            await().atMost(TestTimeout.LIMIT)
                    .until(() -> !health.health().getDetails().containsKey("cleanupFailure"));

            assertThat(warnings())
                    .filteredOn(text -> text.contains("cleanup fails"))
                    .hasSize(1);
        });
    }

    @Test
    void distributedTransactionInsideOfALocalOneIsToldOnce() {
        runner.withPropertyValues("distlock.diagnostics.warn=txn.inside-local-transaction")
                .run(context -> {
                    for (int i = 0; i < 2; i++) {
                        context.getBean(TransactionOperations.class).executeWithoutResult(status -> {
                            context.getBean(SpringTransactionCoordinator.class)
                                    .run(TransactionOptions.of("inner"), () -> {});
                        });
                    }

                    assertThat(warnings())
                            .filteredOn(warning -> warning.contains(TransactionProblem.INSIDE_LOCAL_TRANSACTION.tag()))
                            .singleElement()
                            .asString()
                            .contains("'inner'");
                });
    }

    @TccParticipant("stock")
    interface Stock {

        @Try
        void reserve(int pieces);

        @Confirm
        void ship(int pieces);

        @Cancel
        void release(int pieces);
    }

    static class StockInDatabase implements Stock {

        private final JdbcTemplate jdbc;

        StockInDatabase(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @Override
        public void reserve(int pieces) {
            jdbc.update("INSERT INTO steps VALUES (?)", "reserve " + pieces);
        }

        @Override
        public void ship(int pieces) {
            jdbc.update("INSERT INTO steps VALUES (?)", "ship " + pieces);
        }

        @Override
        public void release(int pieces) {
            jdbc.update("INSERT INTO steps VALUES (?)", "release " + pieces);
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Application {

        @Bean
        DataSource dataSource() {
            DataSource dataSource = JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID(), "sa", "");
            new JdbcTemplate(dataSource).execute("CREATE TABLE steps (step VARCHAR(20))");
            return dataSource;
        }

        @Bean
        StockInDatabase stock(JdbcTemplate jdbc) {
            return new StockInDatabase(jdbc);
        }
    }

    @TccParticipant("tags")
    static class Tags {

        @Try
        public int add(Map<String, Object> tags) {
            return tags.size();
        }

        @Confirm
        public void confirm(Map<String, Object> tags) {}

        @Cancel
        public void cancel(Map<String, Object> tags) {}
    }
}
