package io.distlock.together;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

import io.distlock.diagnostics.catalog.AnnotationProblem;
import io.distlock.diagnostics.catalog.ConfigProblem;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.txn.DistributedTransaction;
import jakarta.annotation.PostConstruct;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** One start reports all rejections, and nothing runs that they could harm. */
@ExtendWith(OutputCaptureExtension.class)
class StartupRejectionsTests {

    private static final String TYPO = "--distlock.lease-tme=1m";
    private static final String[] TAGS = {
        ConfigProblem.UNKNOWN_PROPERTY.tag(),
        AnnotationProblem.SELF_INVOCATION.tag(),
        AnnotationProblem.NO_PUBLIC_METHOD.tag()
    };

    private final Journal journal = new Journal();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void allRejectionsAreReportedOnceBeforeAnythingStarts(boolean lazy, CapturedOutput output) {
        assertThatException()
                .isThrownBy(() -> run(
                        List.of(Workers.class, CallsItself.class, Hidden.class),
                        TYPO,
                        "--spring.main.lazy-initialization=" + lazy));

        assertThat(output).containsOnlyOnce("APPLICATION FAILED TO START");
        assertThat(report(output)).contains("distlock has rejected 3 problems").contains(TAGS);
        assertThat(journal.entries).isEmpty();
    }

    @Test
    void lineInTheReportAcceptsThem(CapturedOutput output) {
        List<Class<?>> beans = List.of(Workers.class, CallsItself.class, Hidden.class);
        assertThatException().isThrownBy(() -> run(beans, TYPO));
        String line = Pattern.compile("To accept all of them instead, set (\\S+)\\.")
                .matcher(report(output))
                .results()
                .map(found -> found.group(1))
                .findFirst()
                .orElseThrow();

        run(beans, TYPO, "--" + line);

        assertThat(journal.entries).contains("listener", "server");
    }

    @Test
    void rejectionsAreReportedAlongsideAnEarlierFailure(CapturedOutput output) {
        assertThatException()
                .isThrownBy(() -> run(
                        List.of(NeedsMissingBean.class, CallsItself.class, Hidden.class),
                        TYPO,
                        "--distlock.locks.report.min-hold-time=60",
                        "--distlock.txn.timeout=30",
                        "--txn.services=stock"));

        assertThat(report(output))
                .contains(TAGS)
                .contains("min-hold-time=60 has no unit", "txn.timeout=30 has no unit", "txn.services is set")
                .contains("required a bean of type 'java.util.regex.Pattern'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"spring.distlock.lease-time", "server.distlock.lease-time", "distlok.lease-time"})
    void knownPropertyUnderAWrongPrefixIsRejected(String name, CapturedOutput output) {
        assertThatException().isThrownBy(() -> run(List.of(Correct.class), "--" + name + "=1m"));

        assertThat(report(output)).contains(name + " is not a known property", "nearest name is distlock.lease-time");
    }

    @Test
    void removedPropertyIsRejected(CapturedOutput output) {
        assertThatException().isThrownBy(() -> run(List.of(Correct.class), "--distlock.txn.local.enabled=false"));

        assertThat(report(output))
                .contains(ConfigProblem.UNKNOWN_PROPERTY.tag(), "distlock.txn.xa.non-xa-data-sources");
    }

    @Test
    void remainingPropertyOfItsSectionPasses(CapturedOutput output) {
        run(List.of(Correct.class), "--distlock.txn.local.excluded-managers=reports");

        assertThat(output).doesNotContain(ConfigProblem.UNKNOWN_PROPERTY.tag(), ConfigProblem.UNUSED_PROPERTY.tag());
    }

    @Test
    void prefixThatTheApplicationBindsPasses(CapturedOutput output) {
        run(List.of(OwnSettings.class), "--spring.distlock.lease-time=1m");

        assertThat(output).doesNotContain(ConfigProblem.UNKNOWN_PROPERTY.tag(), ConfigProblem.UNUSED_PROPERTY.tag());
    }

    @ConfigurationProperties("spring.distlock")
    static class OwnSettings {
        public void setLeaseTime(String leaseTime) {}
    }

    @Test
    void otherPropertiesWithSimilarPrefixesPass(CapturedOutput output) {
        run(
                List.of(Correct.class),
                "--management.health.distlock.enabled=true",
                "--distlocks.colour=red",
                "--dist.store=north");

        assertThat(output).doesNotContain(ConfigProblem.UNKNOWN_PROPERTY.tag(), ConfigProblem.UNUSED_PROPERTY.tag());
    }

    @Test
    void otherFailureAloneGetsNoReportOfOurs(CapturedOutput output) {
        assertThatException().isThrownBy(() -> run(List.of(NeedsMissingBean.class, Correct.class)));

        assertThat(output).containsOnlyOnce("APPLICATION FAILED TO START");
    }

    @ParameterizedTest
    @ValueSource(classes = {LockedCallback.class, CallbackThatCallsItself.class})
    void callbackThatWouldLoseItsLockDoesNotRun(Class<?> bean, CapturedOutput output) {
        assertThatException().isThrownBy(() -> run(List.of(bean, CallsItself.class, Hidden.class), TYPO));

        assertThat(output).containsOnlyOnce("APPLICATION FAILED TO START");
        assertThat(report(output)).contains(TAGS).contains(bean.getSimpleName());
        assertThat(journal.entries).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(classes = {LocksWhileStarting.class, LocksInCodeWhileStarting.class, OrdersWhileStarting.class})
    void workOfAConstructorRunsOnlyWithoutRejections(Class<?> bean, CapturedOutput output) {
        assertThatException().isThrownBy(() -> run(List.of(Correct.class, bean), TYPO));
        assertThat(report(output)).contains(ConfigProblem.UNKNOWN_PROPERTY.tag());
        assertThat(journal.entries).isEmpty();

        run(List.of(Correct.class, bean));

        assertThat(journal.entries).containsExactly("work");
    }

    private void run(List<Class<?>> beans, String... arguments) {
        SpringApplication application = new SpringApplication(
                Stream.concat(Stream.of(Base.class), beans.stream()).toArray(Class<?>[]::new));
        application.setWebApplicationType(
                beans.contains(Workers.class) ? WebApplicationType.SERVLET : WebApplicationType.NONE);
        application.addInitializers(context -> context.getBeanFactory().registerSingleton("journal", journal));
        Stream<String> settings = Stream.of(
                "--server.port=0",
                "--server.address=127.0.0.1",
                "--management.otlp.metrics.export.enabled=false",
                "--distlock.consensus.enabled=false",
                "--distlock.store=memory",
                "--distlock.txn.log.type=memory",
                "--distlock.txn.log.memory.allowed=true");
        application
                .run(Stream.concat(settings, Stream.of(arguments)).toArray(String[]::new))
                .close();
    }

    private static String report(CapturedOutput output) {
        return output.getAll().substring(output.getAll().indexOf("APPLICATION FAILED TO START"));
    }

    static final class Journal {
        final List<String> entries = new CopyOnWriteArrayList<>();
    }

    @EnableAutoConfiguration
    static class Base {}

    abstract static class Recording {
        @Autowired
        Journal journal;
    }

    @EnableScheduling
    static class Workers extends Recording implements SmartLifecycle {
        private boolean running;

        @Scheduled(fixedDelay = 60_000)
        void tick() {
            journal.entries.add("job");
        }

        @EventListener(WebServerInitializedEvent.class)
        void serving() {
            journal.entries.add("server");
        }

        @Override
        public int getPhase() {
            return Integer.MIN_VALUE + 1;
        }

        @Override
        public void start() {
            running = true;
            journal.entries.add("listener");
        }

        @Override
        public void stop() {
            running = false;
        }

        @Override
        public boolean isRunning() {
            return running;
        }
    }

    static class Correct extends Recording {
        @DistributedLock("report")
        public void report() {
            journal.entries.add("work");
        }

        @DistributedTransaction
        public void order() {
            journal.entries.add("work");
        }
    }

    static class CallsItself extends Correct {
        public void daily() {
            report();
        }
    }

    @DistributedTransaction
    static class Hidden {
        void order() {}
    }

    static class NeedsMissingBean {
        NeedsMissingBean(Pattern missing) {}
    }

    static class LockedCallback extends Recording {
        @PostConstruct
        @DistributedLock("report")
        void seed() {
            journal.entries.add("work");
        }
    }

    static class CallbackThatCallsItself extends Recording {
        @PostConstruct
        void seed() {
            fill();
        }

        @DistributedLock("report")
        public void fill() {
            journal.entries.add("work");
        }
    }

    static class LocksWhileStarting {
        LocksWhileStarting(Correct correct) {
            correct.report();
        }
    }

    static class LocksInCodeWhileStarting {
        LocksInCodeWhileStarting(LockManager locks, Journal journal) {
            try (var lock = locks.acquire(LockRequest.of("report"))) {
                journal.entries.add("work");
            }
        }
    }

    static class OrdersWhileStarting {
        OrdersWhileStarting(Correct correct) {
            correct.order();
        }
    }
}
