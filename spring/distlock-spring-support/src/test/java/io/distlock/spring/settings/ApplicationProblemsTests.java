package io.distlock.spring.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.distlock.diagnostics.Action;
import io.distlock.diagnostics.ActionPolicy;
import io.distlock.diagnostics.Detail;
import io.distlock.diagnostics.Problem;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.Rejection;
import io.distlock.diagnostics.catalog.Catalogs;
import io.distlock.diagnostics.catalog.ConfigProblem;
import io.distlock.spring.ConfigurationException;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.mock.env.MockEnvironment;

/** Problems are looked up by ID, because reporting one here does not show that its check works. */
@ExtendWith(OutputCaptureExtension.class)
class ApplicationProblemsTests {

    private static final Problem UNKNOWN_POOL = problem("joined.unknown-pool");

    private final ApplicationContextRunner runner =
            new ApplicationContextRunner().withUserConfiguration(DiagnosticsConfiguration.class);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            joined.unknown-pool      | strict=true txn.services=a                                        | WARN
            config.unknown-property  | txn.services=a                                                    | WARN
            config.unknown-property  | strict=true                                                       | REJECT
            joined.unknown-route     | txn.services=                                                     | WARN
            joined.unknown-route     | strict=true                                                       | REJECT
            joined.unknown-route     | txn.services[0]=a                                                 | REJECT
            joined.unknown-route     | txn.services=a strict=false                                       | WARN
            calls.dependent          | strict=true                                                       | WARN
            calls.dependent          | txn.services=a                                                    | REJECT
            calls.dependent          | txn.services=a strict=false                                       | WARN
            joined.unknown-pool      | diagnostics.reject=* strict=false                                 | REJECT
            joined.unknown-pool      | diagnostics.reject=* diagnostics.ignore=joined.*                  | IGNORE
            joined.unknown-pool      | diagnostics.ignore=joined.* diagnostics.warn=joined.unknown-pool  | WARN
            joined.unknown-pool      | diagnostics.ignore=* diagnostics.reject=*                         | REJECT
            joined.unknown-pool      | diagnostics.ignore=lock.*,[distlock:Joined.Unknown-Pool]          | IGNORE
            joined.unknown-route     | strict=true diagnostics.warn=*                                    | WARN
            joined.shared-rollback   | diagnostics.ignore=*                                              | REJECT
            calls.undone-work        | diagnostics.reject=*                                              | WARN
            calls.undone-work        | diagnostics.ignore=calls.undone-work                              | IGNORE
            calls.undone-work        | diagnostics.reject=calls.* diagnostics.ignore=*                   | WARN
            calls.undone-work        | strict=true txn.services=a                                        | WARN
            calls.undone-work        | diagnostics.reject=calls.undone-work diagnostics.ignore=*         | REJECT
            txn.committed-despite-exception | diagnostics.reject=*,txn.* strict=true                     | WARN
            txn.committed-despite-exception | diagnostics.reject=txn.committed-despite-exception         | REJECT
            """)
    void actionFollowsTheMostSpecificSetting(String id, String properties, Action expected) {
        assertThat(problems(properties.split(" ", -1)).actionOf(problem(id))).isEqualTo(expected);
    }

    @Test
    void warningIsLoggedOnceForEachSubjectAndEndsWithItsId(CapturedOutput output) {
        Problems problems = problems();

        problems.report(UNKNOWN_POOL, "place");
        problems.report(UNKNOWN_POOL, "place");
        problems.report(UNKNOWN_POOL, "100%s {}");

        assertThat(output.getOut().lines().filter(line -> line.contains("WARN")))
                .hasSize(2)
                .allMatch(line -> line.contains("JoinedWarnings") && line.endsWith("[distlock:joined.unknown-pool]"))
                .anyMatch(line -> line.contains("'100%s {}'"));
    }

    @Test
    void detailDoesNotMakeAnOccurrenceNew() {
        Problems problems = problems();

        assertThat(problems.warn(UNKNOWN_POOL, new Detail("first"))).isTrue();
        assertThat(problems.warn(UNKNOWN_POOL, new Detail("second"))).isFalse();
    }

    @Test
    void subjectsAreBounded(CapturedOutput output) {
        Problems problems = problems();

        assertThat(IntStream.range(0, 1100).filter(i -> problems.warn(UNKNOWN_POOL, i)))
                .hasSize(1000);
        assertThat(output).containsOnlyOnce("Further such warnings are logged at DEBUG level");
    }

    @Test
    void recurringProblemIsLoggedAtALimitedRate() {
        AtomicLong now = new AtomicLong();
        Problems problems = new Problems(() -> new ActionPolicy(Map.of(), true), ConfigurationException::new, now::get);
        Problem recurring = problem("calls.participant-without-status");

        assertThat(IntStream.range(0, 150).filter(i -> problems.warn(recurring, "branch")))
                .hasSize(100);
        now.addAndGet(Duration.ofMinutes(1).toNanos());
        assertThat(problems.warn(recurring, "branch")).isTrue();
    }

    @Test
    void rejectionCarriesItsProblemAndNamesItsSetting() {
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> problems("diagnostics.reject=joined.*").report(UNKNOWN_POOL, "place"))
                .withMessageEndingWith(
                        "(Rejected because distlock.diagnostics.reject contains joined.*.) " + UNKNOWN_POOL.tag())
                .satisfies(rejection -> {
                    assertThat(Rejection.problemOf(rejection)).contains(UNKNOWN_POOL);
                    assertThat(rejection.action()).startsWith("Declare the pool as a bean");
                });
    }

    @Test
    void counterIncludesIgnoredAndEarlierOccurrences(CapturedOutput output) {
        runner.withPropertyValues("distlock.diagnostics.ignore=joined.unknown-pool")
                .run(context -> {
                    Problems problems = ApplicationProblems.of(context.getBeanFactory());
                    MeterRegistry registry = new SimpleMeterRegistry();

                    problems.report(UNKNOWN_POOL, "place");
                    context.getBean(MeterBinder.class).bindTo(registry);
                    problems.report(UNKNOWN_POOL, "place");

                    assertThat(registry.get("distlock.problems")
                                    .tags("id", "joined.unknown-pool", "action", "ignore")
                                    .counter()
                                    .count())
                            .isEqualTo(2);
                    assertThat(output).doesNotContain("[distlock:");
                });
    }

    @Test
    void unknownIdWarnsAndSuggestsTheNearest(CapturedOutput output) {
        runner.withPropertyValues("distlock.strict=true", "distlock.diagnostics.ignore=joined.unknwon-pool, lock.*")
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output)
                .containsOnlyOnce(ConfigProblem.UNKNOWN_PROBLEM.tag())
                .contains("'joined.unknwon-pool'", "The nearest ID is joined.unknown-pool.");
    }

    @Test
    void entryThatCannotChangeItsProblemWarns(CapturedOutput output) {
        runner.withPropertyValues("distlock.diagnostics.ignore=joined.shared-rollback")
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output).containsOnlyOnce(ConfigProblem.FIXED_ACTION.tag()).contains("is always rejected");
    }

    private static Problems problems(String... properties) {
        MockEnvironment environment = new MockEnvironment();
        for (String property : properties) {
            TestPropertyValues.of("distlock." + property).applyTo(environment);
        }
        return ApplicationProblems.create(environment);
    }

    private static Problem problem(String id) {
        return Catalogs.problems().stream()
                .filter(problem -> problem.id().equals(id))
                .findFirst()
                .orElseThrow();
    }
}
