package io.distlock.txn.autoconfigure.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.TransactionRolledBackException;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Fence;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import io.distlock.txn.tcc.TryRefusedException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;

/** Spring Framework's {@code @Retryable} on participant methods. */
class RetriedTryTests {

    private final List<BranchId> charges = new CopyOnWriteArrayList<>();
    private final List<BranchId> refunds = new CopyOnWriteArrayList<>();
    private Consumer<BranchId> provider = key -> {
        if (charges.size() == 1) {
            throw new IllegalStateException("response lost");
        }
    };

    private final DataSource database = JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID(), "sa", "");
    private final JdbcTemplate jdbc = new JdbcTemplate(database);
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(TccDatabaseIT.CONFIGURATION)
            .withUserConfiguration(Retries.class)
            .withBean(DataSource.class, () -> database)
            .withBean(Card.class, () -> new Card(this::charge, refunds::add))
            .withPropertyValues("distlock.txn.log.type=memory", "distlock.txn.log.memory.allowed=true");

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void attemptsShareOneKeyAndTheTransactionCommits(boolean rollbackOnBranchFailure) {
        runner.run(context -> context.getBean(TransactionCoordinator.class)
                .execute(
                        TransactionOptions.of("order").withRollbackOnBranchFailure(rollbackOnBranchFailure),
                        () -> context.getBean(Card.class).charge(null)));

        assertThat(charges).hasSize(2).containsOnly(charges.get(0));
        assertThat(refunds).isEmpty();
    }

    @Test
    void separateCallsHaveSeparateKeys() {
        runner.run(context -> order(context, () -> {
            context.getBean(Card.class).charge(null);
            context.getBean(Card.class).charge(null);
        }));

        assertThat(charges).extracting(BranchId::branch).containsExactly("1", "1", "2");
    }

    @Test
    void exhaustedRetriesDoomTheTransactionAndAreCompensatedOnce() {
        provider = key -> {
            throw new IllegalStateException("unavailable");
        };

        runner.run(context -> assertThatThrownBy(() -> order(context, () -> assertThatThrownBy(
                                () -> context.getBean(Card.class).charge(null))
                        .hasMessage("unavailable")))
                .isInstanceOf(TransactionRolledBackException.class));

        assertThat(refunds).hasSize(1);
        assertThat(charges).hasSize(3).containsOnly(refunds.get(0));
    }

    @Test
    void stepThatAnotherInstanceHasCancelledIsNotRetried() {
        provider = key -> {
            jdbc.update("UPDATE distlock_txn_branch SET state = 'CANCELLED'");
            throw new IllegalStateException("response lost");
        };

        runner.run(context -> assertThatThrownBy(
                        () -> order(context, () -> context.getBean(Card.class).charge(null)))
                .isInstanceOf(TryRefusedException.class));

        assertThat(charges).hasSize(1);
    }

    @Test
    void failedAttemptRollsBackItsDatabaseWork() {
        jdbc.execute("CREATE TABLE account AS SELECT 10 AS balance");

        runner.withBean(Account.class, () -> new Account(jdbc, this::charge))
                .run(context ->
                        order(context, () -> context.getBean(Account.class).debit(null)));

        assertThat(charges).hasSize(2).containsOnly(charges.get(0));
        assertThat(jdbc.queryForObject("SELECT balance FROM account", Integer.class))
                .isEqualTo(9);
    }

    @Test
    void retriedCancelWithTheDefaultFenceIsRejected() {
        runner.withBean(Points.class).run(context -> assertThat(context)
                .getFailure()
                .hasStackTraceContaining("Points.revoke")
                .hasStackTraceContaining(TccProblem.RETRY_IN_ONE_TRANSACTION.tag()));
    }

    @Test
    void proxyThatCannotShareTheBranchIsRejected() {
        ProxyFactory factory = new ProxyFactory(new Points());
        factory.setFrozen(true);

        assertThatThrownBy(() -> RetriedTryAdvisor.addTo(
                        factory.getProxy(), Points.class, () -> fail("not needed at startup"), Problems.withDefaults()))
                .hasMessageContainingAll(TccProblem.RETRY_AS_NEW_BRANCH.tag(), "Points");
    }

    private void charge(BranchId key) {
        charges.add(key);
        provider.accept(key);
    }

    private static void order(ApplicationContext context, Runnable work) throws Exception {
        context.getBean(TransactionCoordinator.class).execute(TransactionOptions.of("order"), Executors.callable(work));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableResilientMethods
    static class Retries {}

    @TccParticipant(name = "card", fence = Fence.INTENT)
    static class Card {

        private final Consumer<BranchId> charge;
        private final Consumer<BranchId> refund;

        Card(Consumer<BranchId> charge, Consumer<BranchId> refund) {
            this.charge = charge;
            this.refund = refund;
        }

        @Retryable(maxRetries = 2, delay = 0)
        @Try(compensating = true)
        public String charge(@Nullable BranchId key) {
            charge.accept(key);
            return "paid";
        }

        @Cancel
        public void refund(BranchId key) {
            refund.accept(key);
        }
    }

    @TccParticipant("account")
    static class Account {

        private final JdbcTemplate jdbc;
        private final Consumer<BranchId> afterUpdate;

        Account(JdbcTemplate jdbc, Consumer<BranchId> afterUpdate) {
            this.jdbc = jdbc;
            this.afterUpdate = afterUpdate;
        }

        @Retryable(delay = 0)
        @Try(compensating = true)
        public void debit(@Nullable BranchId key) {
            jdbc.update("UPDATE account SET balance = balance - 1");
            afterUpdate.accept(key);
        }

        @Cancel
        public void credit() {
            jdbc.update("UPDATE account SET balance = balance + 1");
        }
    }

    @Retryable
    @TccParticipant("points")
    static class Points {

        @Try(compensating = true)
        public void grant() {}

        @Cancel
        public void revoke() {}
    }
}
