package io.distlock.spring.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.catalog.ConfigProblem;
import io.distlock.spring.ConfigurationException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class DurationBindingTests {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withUserConfiguration(DurationBindingConfiguration.class, DiagnosticsConfiguration.class, Both.class);

    @ParameterizedTest
    @ValueSource(strings = {"30s", "30 s", "30S", "30 S ", "PT30S", "pt30s", "30000 ms", "${thirty}"})
    void durationsAreReadAsPeopleWriteThem(String text) {
        runner.withPropertyValues("thirty=30 s", "distlock.test.lease-time=" + text)
                .run(context ->
                        assertThat(context.getBean(Ours.class).leaseTime()).isEqualTo(Duration.ofSeconds(30)));
    }

    @Test
    void durationsInMapsAreReadTheSameWay() {
        runner.withPropertyValues("distlock.test.locks.stock.wait-time=5 s")
                .run(context -> assertThat(context.getBean(Ours.class).locks())
                        .containsEntry("stock", new Lock(Duration.ofSeconds(5))));
    }

    @Test
    void valueOfASectionIsRefusedWithItsSettings() {
        runner.withPropertyValues("distlock.test.locks.stock=5 s").run(context -> assertThat(context)
                .getFailure()
                .rootCause()
                .isInstanceOfSatisfying(ConfigurationException.class, refusal -> {
                    assertThat(refusal).hasMessageStartingWith("distlock.test.locks.stock has a value");
                    assertThat(refusal.action())
                            .contains("distlock.test.locks.stock.wait-time", "DISTLOCK_TEST_LOCKS_STOCK_.");
                }));
    }

    @Test
    void propertiesOfTheApplicationAreReadAsEver(CapturedOutput output) {
        runner.withPropertyValues("shop.patience=30")
                .run(context ->
                        assertThat(context.getBean(Theirs.class).patience()).isEqualTo(Duration.ofMillis(30)));
        runner.withPropertyValues("shop.patience=30 s")
                .run(context -> assertThat(context).hasFailed());

        assertThat(output).doesNotContain(ConfigProblem.DURATION_WITHOUT_UNIT.tag());
    }

    @Test
    void numberWithoutUnitIsMillisecondsIfAccepted(CapturedOutput output) {
        runner.withPropertyValues(
                        "distlock.test.lease-time=500", "distlock.diagnostics.warn=config.duration-without-unit")
                .run(context ->
                        assertThat(context.getBean(Ours.class).leaseTime()).isEqualTo(Duration.ofMillis(500)));

        assertThat(output)
                .containsOnlyOnce(ConfigProblem.DURATION_WITHOUT_UNIT.tag())
                .contains("distlock.test.lease-time=500", "Write 500ms if that is meant, or 500s for seconds");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "00", "", "5s"})
    void clearTextsPass(String text, CapturedOutput output) {
        runner.withPropertyValues("distlock.test.locks.stock.wait-time=" + text)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output).doesNotContain(ConfigProblem.DURATION_WITHOUT_UNIT.tag());
    }

    @ParameterizedTest
    @ValueSource(strings = {"500", "+500", "5 00", "${number}"})
    void numberWithoutUnitIsRejected(String text) {
        runner.withPropertyValues("number=500", "distlock.test.lease-time=" + text)
                .run(refused(failure -> {
                    assertThat(failure)
                            .hasMessageStartingWith("distlock.test.lease-time=")
                            .hasMessageEndingWith(ConfigProblem.DURATION_WITHOUT_UNIT.tag());
                    assertThat(failure.action()).contains("500ms if that is meant", "500s for seconds");
                }));
    }

    @Test
    void numberWithADeclaredUnitPasses() {
        runner.withPropertyValues("distlock.test.grace=5")
                .run(context -> assertThat(context.getBean(Ours.class).grace()).hasSeconds(5));
    }

    @Test
    void missingUnitIsReportedAlsoIfTheValueIsOutOfRange(CapturedOutput output) {
        runner.withPropertyValues("distlock.test.lease-time=30")
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining("must be at least"));

        assertThat(output).contains("distlock.test.lease-time=30 has no unit", "30s for seconds");
    }

    @Test
    void textThatIsNoDurationFailsWithItsProperty() {
        runner.withPropertyValues("distlock.test.lease-time=soon").run(context -> assertThat(context)
                .getFailure()
                .cause()
                .isInstanceOfSatisfying(BindException.class, failure -> {
                    assertThat(failure.getName()).hasToString("distlock.test.lease-time");
                    assertThat(failure.getProperty().getValue()).isEqualTo("soon");
                }));
    }

    @Test
    void postProcessorWithBoundPropertiesCausesNoWarningAboutOurBeans(CapturedOutput output) {
        runner.withBean(NeedsProperties.class)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output).contains("DurationBindingTests$Theirs").doesNotContain("distlockDurationBinding");
    }

    private static ContextConsumer<AssertableApplicationContext> refused(Consumer<ConfigurationException> check) {
        return context -> assertThat(context)
                .getFailure()
                .rootCause()
                .isInstanceOfSatisfying(ConfigurationException.class, check);
    }

    @EnableConfigurationProperties({Ours.class, Theirs.class})
    static class Both {}

    @ConfigurationProperties("distlock.test")
    record Ours(
            @DefaultValue("30s") Duration leaseTime,
            @DefaultValue("1s") Duration pollInterval,
            @DefaultValue Map<String, Lock> locks,
            @DefaultValue("1s") @DurationUnit(ChronoUnit.SECONDS) Duration grace) {

        Ours {
            if (leaseTime.toMillis() < 100) {
                throw new IllegalArgumentException("leaseTime is %s, must be at least PT0.1S".formatted(leaseTime));
            }
        }
    }

    record Lock(@Nullable Duration waitTime) {}

    record NeedsProperties(Theirs properties) implements BeanPostProcessor {}

    @ConfigurationProperties("shop")
    record Theirs(@Nullable Duration patience) {}
}
