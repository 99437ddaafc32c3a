package io.distlock.txn.autoconfigure.http.breaker;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.spring.settings.ApplicationProblems;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.client.circuitbreaker.AbstractCircuitBreakerFactory;
import org.springframework.cloud.client.circuitbreaker.ConfigBuilder;
import org.springframework.mock.env.MockEnvironment;

class BreakerFactoriesTests {

    @Test
    void finalFactoryIsReported() {
        Problems rejecting = ApplicationProblems.create(
                new MockEnvironment().withProperty("distlock.diagnostics.reject", CallProblem.BREAKER_FACTORY.id()));
        BreakerFactories factories = new BreakerFactories(() -> mock(BreakerRuns.class), rejecting);

        assertThatThrownBy(() -> factories.postProcessAfterInitialization(new FinalFactory(), "breakers"))
                .hasMessageContainingAll(CallProblem.BREAKER_FACTORY.tag(), "'breakers'");
    }

    private static final class FinalFactory extends AbstractCircuitBreakerFactory<String, ConfigBuilder<String>> {

        @Override
        protected ConfigBuilder<String> configBuilder(String id) {
            return () -> id;
        }

        @Override
        public void configureDefault(Function<String, String> configuration) {}
    }
}
