package io.distlock.lock.interceptor;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.lock.autoconfigure.advice.DistlockAdviceAutoConfiguration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.scheduling.annotation.Scheduled;

@ExtendWith(OutputCaptureExtension.class)
class ScheduleCheckTests {

    private static final String TAG = LockProblem.HOLD_EQUALS_RATE.tag();

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(DistlockAutoConfiguration.class, DistlockAdviceAutoConfiguration.class))
            .withPropertyValues("distlock.store=memory");

    @Test
    void holdThatEqualsTheRateWarnsAtStartup(CapturedOutput output) {
        start(FixedRate.class);

        assertThat(output).containsOnlyOnce(TAG).contains("FixedRate.report", "lock 'report'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2", "2000ms", "PT2S"})
    void rateIsReadAsSpringReadsIt(String rate, CapturedOutput output) {
        start(ConfiguredRate.class, "rate=" + rate);

        assertThat(output).containsOnlyOnce(TAG);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1800ms", "1m"})
    void shorterOrLongerHoldIsSilent(String hold, CapturedOutput output) {
        start(FixedRate.class, "distlock.locks.report.min-hold-time=" + hold);

        assertThat(output).doesNotContain(TAG);
    }

    @Test
    void fixedDelayIsSilent(CapturedOutput output) {
        start(FixedDelay.class);

        assertThat(output).doesNotContain(TAG);
    }

    @ParameterizedTest
    @ValueSource(strings = {"rate=#{@jobs.rate}", "rate=", "other=2"})
    void unknownRateIsSilent(String property, CapturedOutput output) {
        start(ConfiguredRate.class, property);

        assertThat(output).doesNotContain(TAG);
    }

    private void start(Class<?> job, String... properties) {
        runner.withBean(job).withPropertyValues(properties).run(context -> assertThat(context)
                .hasNotFailed());
    }

    static class FixedRate {

        @Scheduled(fixedRate = 2000)
        @DistributedLock(name = "report", minHoldTime = "2s")
        public void report() {}
    }

    static class ConfiguredRate {

        @Scheduled(cron = "@daily")
        @Scheduled(fixedRateString = "${rate}", timeUnit = TimeUnit.SECONDS)
        @DistributedLock(name = "report", minHoldTime = "2s")
        public void report() {}
    }

    static class FixedDelay {

        @Scheduled(fixedDelay = 2000)
        @DistributedLock(name = "report", minHoldTime = "2s")
        public void report() {}
    }
}
