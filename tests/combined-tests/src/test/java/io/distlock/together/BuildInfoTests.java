package io.distlock.together;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distlock.consensus.autoconfigure.ConsensusAutoConfiguration;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class BuildInfoTests {

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.distlock.spring.Build");
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withPropertyValues(
                    "distlock.store=memory", "distlock.txn.log.type=memory", "distlock.txn.log.memory.allowed=true");

    @BeforeEach
    void listen() {
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.INFO);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(lines);
        logger.setLevel(null);
    }

    static Stream<AutoConfigurations> starters() {
        Class<?>[] all = {
            DistlockAutoConfiguration.class,
            DistributedTransactionAutoConfiguration.class,
            ConsensusAutoConfiguration.class
        };
        return Stream.concat(Stream.of(all).map(AutoConfigurations::of), Stream.of(AutoConfigurations.of(all)));
    }

    @ParameterizedTest
    @MethodSource("starters")
    void gaugeAndOneLogLineShowTheBuild(AutoConfigurations starters) {
        runner.withConfiguration(starters).run(context -> {
            SimpleMeterRegistry meters = new SimpleMeterRegistry();
            context.getBeanProvider(MeterBinder.class).forEach(binder -> binder.bindTo(meters));

            Gauge gauge = meters.get("distlock.build.info").gauge();
            String version = gauge.getId().getTag("version");
            String commit = gauge.getId().getTag("commit");
            assertThat(gauge.value()).isOne();
            assertThat(lines.list)
                    .extracting(ILoggingEvent::getFormattedMessage)
                    .containsExactly("Using distlock " + version + ", commit " + commit);
        });
    }
}
