package io.distlock.microservices.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.DatabaseServer;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import io.distlock.txn.autoconfigure.tcc.DistributedTransactionTccAutoConfiguration;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Fence;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import io.github.resilience4j.retry.annotation.Retry;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.Advisor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.core.Ordered;
import org.springframework.retry.annotation.Retryable;
import org.springframework.retry.interceptor.RetryInterceptorBuilder;

/** The annotations of Spring Retry and Resilience4j on compensating steps. */
class RetryLibrariesIT {

    private static DatabaseServer server;

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DataSourceTransactionManagerAutoConfiguration.class,
                    TransactionAutoConfiguration.class,
                    DistributedTransactionAutoConfiguration.class,
                    DistributedTransactionAdviceAutoConfiguration.class,
                    DistributedTransactionTccAutoConfiguration.class))
            .withBean(DataSource.class, server::dataSource)
            .withBean(Card.class)
            .withPropertyValues(
                    "distlock.txn.log.type=memory",
                    "distlock.txn.log.memory.allowed=true",
                    "distlock.initialize-schema=always");

    @BeforeAll
    static void start() {
        server = DatabaseServer.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    /** The first order is the default of {@code @EnableRetry}. */
    @ParameterizedTest
    @ValueSource(ints = {Ordered.LOWEST_PRECEDENCE - 1, 0})
    void attemptsShareOneKeyAtAnyAdviceOrder(int order) {
        withRetries(order).run(context -> {
            List<BranchId> keys = context.getBean(TransactionCoordinator.class)
                    .execute(TransactionOptions.of("order"), () -> context.getBean(Card.class)
                            .charge(null));

            assertThat(keys).hasSize(2).containsOnly(keys.get(0));
        });
    }

    @Test
    void retriesWithinOneLocalTransactionAreRejected() {
        runner.withBean(Account.class).run(context -> assertThat(context)
                .getFailure()
                .hasStackTraceContaining("Account.debit")
                .hasStackTraceContaining(TccProblem.RETRY_IN_ONE_TRANSACTION.tag()));
        runner.withBean(Points.class)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("Points.deduct"));
    }

    @Test
    void retriesThatAreOrderedBeforeTheLocalTransactionPass() {
        withRetries(0).withBean(Account.class).run(context -> assertThat(context)
                .hasNotFailed());
    }

    private ApplicationContextRunner withRetries(int order) {
        DefaultPointcutAdvisor retries = new DefaultPointcutAdvisor(
                AnnotationMatchingPointcut.forMethodAnnotation(Retryable.class),
                RetryInterceptorBuilder.stateless().maxAttempts(2).build());
        retries.setOrder(order);
        return runner.withBean(
                "retries", Advisor.class, () -> retries, bean -> bean.setRole(BeanDefinition.ROLE_INFRASTRUCTURE));
    }

    @TccParticipant(name = "card", fence = Fence.INTENT)
    static class Card {

        private final List<BranchId> keys = new ArrayList<>();

        @Retryable
        @Try(compensating = true)
        public List<BranchId> charge(@Nullable BranchId key) {
            keys.add(key);
            if (keys.size() == 1) {
                throw new IllegalStateException("response lost");
            }
            return keys;
        }

        @Cancel
        public void refund() {}
    }

    @TccParticipant("account")
    static class Account {

        @Retryable
        @Try(compensating = true)
        public void debit() {}

        @Cancel
        public void credit() {}
    }

    @TccParticipant("points")
    static class Points {

        @Retry(name = "points")
        @Try(compensating = true)
        public void deduct() {}

        @Cancel
        public void credit() {}
    }
}
