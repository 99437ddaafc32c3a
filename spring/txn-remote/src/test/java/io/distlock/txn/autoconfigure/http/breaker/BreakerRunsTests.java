package io.distlock.txn.autoconfigure.http.breaker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.FreePorts;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.TransactionRolledBackException;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import io.distlock.txn.autoconfigure.http.HttpBranchAutoConfiguration;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.circuitbreaker.CircuitBreaker;
import org.springframework.context.ApplicationContext;

class BreakerRunsTests {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DistributedTransactionAutoConfiguration.class,
                    DistributedTransactionAdviceAutoConfiguration.class,
                    HttpBranchAutoConfiguration.class,
                    HttpBranchCloudBreakerAutoConfiguration.class))
            .withPropertyValues(
                    "spring.application.name=order",
                    "distlock.txn.log.type=memory",
                    "distlock.txn.log.memory.allowed=true",
                    "distlock.txn.http.enabled=true",
                    "distlock.txn.http.secret=0123456789abcdef0123456789abcdef");

    @Test
    void openBreakerRollsBackIfThereIsATarget() {
        runner.withPropertyValues(
                        "distlock.strict=false",
                        "distlock.txn.http.targets.stock.url=http://127.0.0.1:" + FreePorts.next())
                .run(context -> assertThatThrownBy(() -> fallBackInTransaction(context))
                        .isInstanceOf(TransactionRolledBackException.class)
                        .hasMessageContaining("Circuit breaker 'prices'"));
    }

    @Test
    void fallbackCommitsWithoutTargets() {
        runner.run(context -> assertThat(fallBackInTransaction(context)).isEqualTo("fallback"));
    }

    private static String fallBackInTransaction(ApplicationContext context) throws Exception {
        CircuitBreaker breaker =
                new TransactionalBreaker("prices", new OpenBreaker(), () -> context.getBean(BreakerRuns.class));
        return context.getBean(TransactionCoordinator.class)
                .execute(
                        TransactionOptions.of("order").withTimeout(TestTimeout.LIMIT),
                        () -> breaker.run(() -> "call", cause -> "fallback"));
    }

    private static final class OpenBreaker implements CircuitBreaker {

        @Override
        public <T> T run(Supplier<T> work, Function<Throwable, T> fallback) {
            return fallback.apply(new IllegalStateException("open"));
        }
    }
}
