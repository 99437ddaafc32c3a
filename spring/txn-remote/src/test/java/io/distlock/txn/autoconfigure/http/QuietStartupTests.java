package io.distlock.txn.autoconfigure.http;

import static io.distlock.txn.autoconfigure.http.FixedDiscovery.instance;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import io.distlock.txn.autoconfigure.http.discovery.HttpBranchDiscoveryAutoConfiguration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.reactor.autoconfigure.ReactorAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.mock.env.MockEnvironment;

/** The log is shared, so these services send no requests. */
class QuietStartupTests {

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.distlock.problems.calls");
    private final ListAppender<ILoggingEvent> warnings = new ListAppender<>();

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    ReactorAutoConfiguration.class,
                    DistributedTransactionAutoConfiguration.class,
                    DistributedTransactionAdviceAutoConfiguration.class,
                    HttpBranchAutoConfiguration.class,
                    HttpBranchDiscoveryAutoConfiguration.class))
            .withPropertyValues(
                    "distlock.txn.log.type=memory",
                    "distlock.txn.log.memory.allowed=true",
                    "spring.application.name=order",
                    "distlock.txn.http.enabled=true",
                    "distlock.txn.http.secret=" + Pod.SECRET,
                    "distlock.txn.http.services=order,stock");

    @BeforeEach
    void capture() {
        warnings.start();
        logger.addAppender(warnings);
        logger.setLevel(Level.WARN);
    }

    @AfterEach
    void reset() {
        logger.detachAppender(warnings);
        logger.setLevel(null);
    }

    @Test
    void discoveredLoopbackInstancesNeedNoTls() {
        runner.withBean(
                        DiscoveryClient.class,
                        () -> new FixedDiscovery("stock", () -> List.of(instance("127.0.0.1", 8082, false))))
                .run(context -> assertThat(warnings.list).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "encrypted-network=true",
                "targets.stock.url=https://stock",
                "targets.stock.url=http://LOCALHOST:8082",
                "targets.stock.url=http://127.0.0.2:8082",
                "targets.stock.url=http://[::1]:8082"
            })
    void protectedTrafficIsNotReported(String setting) {
        runner.withPropertyValues("distlock.txn.http." + setting)
                .run(context -> assertThat(warnings.list).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "http://stock:8082", "http://127.0.0.1.example"})
    void plainTextToAnotherHostIsReportedWithoutTheOwnName(String url) {
        runner.withPropertyValues("distlock.txn.http.targets.stock.url=" + url).run(context -> assertThat(warnings.list)
                .singleElement()
                .extracting(ILoggingEvent::getFormattedMessage)
                .asString()
                .contains(CallProblem.PLAIN_TEXT.tag(), "[stock]", "distlock.txn.http.encrypted-network"));
    }

    @Test
    void discoveredInstanceOnAnotherHostIsReportedOnceWhenItResponds() {
        PlainTextWarning warning = new PlainTextWarning("order", false, Problems.withDefaults());

        warning.responded("stock", "0:0:0:0:0:0:0:1");
        assertThat(warnings.list).isEmpty();

        warning.responded("stock", "192.0.2.1");
        warning.responded("stock", "192.0.2.2");
        assertThat(warnings.list).hasSize(1);
    }

    @Test
    void plainTextThatIsNoticedInPhaseTwoIsNotRejected() {
        Problems rejecting =
                ApplicationProblems.create(new MockEnvironment().withProperty("distlock.diagnostics.reject", "*"));

        new PlainTextWarning("order", false, rejecting).responded("stock", "192.0.2.1");

        assertThat(warnings.list).hasSize(1);
    }
}
