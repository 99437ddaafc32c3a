package io.distlock.microservices.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.catalog.AnnotationProblem;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.tcc.DistributedTransactionTccAutoConfiguration;
import io.distlock.txn.tcc.Try;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.openfeign.FeignClient;

/** A service and its clients share an interface with {@code @Try}. Only the service's implementation must be a participant. */
class FeignFallbackTests {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DistributedTransactionAutoConfiguration.class, DistributedTransactionTccAutoConfiguration.class))
            .withPropertyValues("distlock.txn.log.type=memory", "distlock.txn.log.memory.allowed=true");

    @Test
    void fallbackPasses() {
        runner.withBean(Fallback.class).run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void implementationIsRejected() {
        runner.withBean(Implementation.class).run(context -> assertThat(context)
                .getFailure()
                .hasStackTraceContaining(AnnotationProblem.TRY_WITHOUT_PARTICIPANT.tag()));
    }

    @FeignClient(name = "stock", fallback = Fallback.class)
    interface Stock {
        @Try
        void reserve(int pieces);
    }

    static class Fallback implements Stock {
        @Override
        public void reserve(int pieces) {}
    }

    static class Implementation implements Stock {
        @Override
        public void reserve(int pieces) {}
    }
}
