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
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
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
            cache.put-stays          | strict=true txn.services=a                                        | WARN
            joined.unknown-route     | txn.services=                                                     | REJECT
            joined.unknown-route     | strict=                                                           | REJECT
            joined.unknown-route     | txn.services=a                                                    | REJECT
            joined.unknown-route     | txn.services=a strict=false                                       | WARN
            calls.dependent          | txn.services=                                                     | REJECT
            calls.dependent          | strict=false                                                      | WARN
            txn.lost-write           | strict=false                                                      | WARN
            calls.missing-write      | strict=false                                                      | REJECT
            calls.missing-write      | diagnostics.warn=calls.missing-write                              | WARN
            cache.put-stays          | diagnostics.reject=* strict=false                                 | REJECT
            cache.put-stays          | diagnostics.reject=* diagnostics.ignore=cache.*                   | IGNORE
            cache.put-stays          | diagnostics.ignore=cache.* diagnostics.warn=cache.put-stays       | WARN
            cache.put-stays          | diagnostics.ignore=* diagnostics.reject=*                         | REJECT
            joined.unknown-pool      | diagnostics.ignore=lock.*,[distlock:Joined.Unknown-Pool]          | IGNORE
            joined.unknown-route     | diagnostics.warn=*                                                | WARN
            joined.shared-rollback   | diagnostics.ignore=* strict=false                                 | REJECT
            calls.plain-text         | strict=true                                                       | WARN
            calls.plain-text         | diagnostics.reject=*                                              | REJECT
            txn.checked-exception    | diagnostics.reject=txn.*                                          | WARN
            tcc.joined-writes        | diagnostics.reject=*,tcc.joined-writes                            | WARN
            calls.handler-on-other-thread | diagnostics.reject=*                                         | WARN
            joined.unknown-pool      | diagnostics.reject=*                                              | WARN
            joined.raw-pool          | diagnostics.reject=*                                              | WARN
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
                .allMatch(line -> line.contains("distlock.problems.joined.unknown-pool")
                        && line.endsWith("[distlock:joined.unknown-pool]"))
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
    void rejectionCarriesItsProblemAndNamesTheLineThatAcceptsIt() {
        Problem foreign = problem("joined.foreign-connection");

        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> problems("diagnostics.warn=lock.*").report(foreign, "place", "manager"))
                .withMessageEndingWith(
                        "(To accept this problem, set distlock.diagnostics.warn=lock.*,joined.foreign-connection.) "
                                + foreign.tag())
                .satisfies(rejection -> {
                    assertThat(Rejection.problemOf(rejection)).contains(foreign);
                    assertThat(rejection.action()).startsWith("Declare the connection pool as a DataSource bean");
                });
    }

    @Test
    void problemThatIsListedByItsIdMustLeaveThatList() {
        Problem foreign = problem("joined.foreign-connection");

        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> problems("diagnostics.reject=" + foreign.id()).report(foreign, "place", "manager"))
                .withMessageContaining("remove it from distlock.diagnostics.reject and set");
    }

    @Test
    void startupWarnsOnlyWhileStrictIsFalse(CapturedOutput output) {
        runner.run(context -> assertThat(output).doesNotContain(ConfigProblem.NOT_STRICT.tag()));
        runner.withPropertyValues("distlock.strict=false", "distlock.diagnostics.reject=*")
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output).containsOnlyOnce(ConfigProblem.NOT_STRICT.tag());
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
    void rejectedSettingFailsAheadOfTimeProcessing() {
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            TestPropertyValues.of("distlock.diagnostics.reject=config.unknown-problem,lock.missing")
                    .applyTo(context);
            context.register(DiagnosticsConfiguration.class);
            context.refreshForAotProcessing(new RuntimeHints());

            assertThatExceptionOfType(ConfigurationException.class)
                    .isThrownBy(() -> new BuildTimeSettingsAotProcessor().processAheadOfTime(context.getBeanFactory()))
                    .withMessageContaining(ConfigProblem.UNKNOWN_PROBLEM.tag());
        }
    }

    @Test
    void unknownIdWarnsAndSuggestsTheNearest(CapturedOutput output) {
        runner.withPropertyValues("distlock.diagnostics.ignore=joined.unknwon-pool, lock.*")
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
