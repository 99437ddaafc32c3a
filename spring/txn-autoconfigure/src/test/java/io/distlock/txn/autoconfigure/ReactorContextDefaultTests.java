package io.distlock.txn.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.catalog.CallProblem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.reactor.autoconfigure.ReactorAutoConfiguration;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import reactor.core.publisher.Hooks;

class ReactorContextDefaultTests {

    private static final String IDEMPOTENCY = "distlock.txn.idempotency.enabled=true";

    private final ReactiveWebApplicationContextRunner runner = new ReactiveWebApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DistributedTransactionAutoConfiguration.class, ReactorAutoConfiguration.class))
            .withPropertyValues("distlock.txn.log.type=memory", "distlock.txn.log.memory.allowed=true");

    @BeforeEach
    @AfterEach
    void removeHook() {
        Hooks.disableAutomaticContextPropagation();
    }

    @Test
    void idempotentMethodsOnWebFluxActivateTheHook() {
        runner.withPropertyValues(IDEMPOTENCY).run(context -> {
            assertThat(Hooks.isAutomaticContextPropagationEnabled()).isTrue();
            assertThat(ReactorContextDefault.summary(context.getEnvironment()))
                    .contains("spring.reactor.context-propagation=auto");
        });
    }

    @Test
    void applicationThatNeedsNoHookKeepsSpringBootsDefault() {
        runner.run(context -> {
            assertThat(context).hasNotFailed();
            assertThat(Hooks.isAutomaticContextPropagationEnabled()).isFalse();
        });
    }

    @Test
    void applicationThatTurnsTheHookOffIsRejected() {
        runner.withPropertyValues(IDEMPOTENCY, "spring.reactor.context-propagation=limited")
                .run(context ->
                        assertThat(context).getFailure().hasStackTraceContaining(CallProblem.REACTOR_CONTEXT.tag()));
    }
}
