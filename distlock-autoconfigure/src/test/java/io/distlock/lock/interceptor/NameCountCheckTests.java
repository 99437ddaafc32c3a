package io.distlock.lock.interceptor;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.Problem;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.lock.VersionManager;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.lock.autoconfigure.advice.DistlockAdviceAutoConfiguration;
import io.distlock.spring.settings.ApplicationProblems;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class NameCountCheckTests {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(DistlockAutoConfiguration.class, DistlockAdviceAutoConfiguration.class))
            .withPropertyValues("distlock.store=memory", "distlock.wait-time=1m");

    @Test
    void manyNamesAreLoggedOnceAndNotRejected(CapturedOutput output) {
        runner.run(context -> {
            List<Problem> seen = new ArrayList<>();
            ApplicationProblems.of(context).counts().observe((key, count) -> seen.add(key.problem()));
            LockManager locks = context.getBean(LockManager.class);
            VersionManager versions = context.getBean(VersionManager.class);
            for (int key = 0; key < 2_000; key++) {
                locks.acquire(LockRequest.of("order-" + (key % 1_000), key)).close();
            }
            assertThat(seen).isEmpty();

            locks.acquire(LockRequest.of("order-1000")).close();
            versions.resource(LockKey.of("order-1001"), versions.defaults());

            assertThat(seen).hasSize(2).containsOnly(LockProblem.MANY_NAMES);
            assertThat(output.getAll())
                    .containsOnlyOnce(LockProblem.MANY_NAMES.tag())
                    .contains("'order-1000'", "as the key");
        });
    }
}
