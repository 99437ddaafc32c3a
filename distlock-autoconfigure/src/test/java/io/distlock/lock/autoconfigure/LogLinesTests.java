package io.distlock.lock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.lock.autoconfigure.jdbc.DistlockJdbcAutoConfiguration;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** What somebody reads who looks for locks in the log of an application. */
class LogLinesTests {

    private final Logger problems = (Logger) LoggerFactory.getLogger("io.distlock.problems");
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.distlock.lock");
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(DistlockAutoConfiguration.class, DistlockDisabledAutoConfiguration.class));

    @BeforeEach
    void listen() {
        lines.start();
        logger.addAppender(lines);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(lines);
        problems.detachAppender(lines);
        logger.setLevel(null);
    }

    @Test
    void oneLineAtTheStartSaysWhereLocksAre() {
        logger.setLevel(Level.INFO);

        runner.withPropertyValues("distlock.store=memory", "spring.application.name=orders")
                .run(context -> context.getBean(LockManager.class)
                        .acquire(LockRequest.of("stock"))
                        .close());

        assertThat(lines.list)
                .singleElement()
                .extracting(ILoggingEvent::getFormattedMessage)
                .asString()
                .startsWith("Locks are kept in 'memory' (this process only); this process is orders@");
    }

    @Test
    void anotherLineNamesTheDatabaseOnceItHasAnswered() {
        logger.setLevel(Level.INFO);

        runner.withConfiguration(
                        AutoConfigurations.of(DataSourceAutoConfiguration.class, DistlockJdbcAutoConfiguration.class))
                .withPropertyValues("distlock.store=jdbc", "spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID())
                .withPropertyValues("distlock.jdbc.command-timeout=1m", "distlock.wait-time=1m")
                .run(context -> {
                    LockManager locks = context.getBean(LockManager.class);
                    assertThat(lines.list).hasSize(1);

                    locks.acquire(LockRequest.of("stock")).close();
                    locks.acquire(LockRequest.of("stock")).close();

                    assertThat(lines.list)
                            .extracting(ILoggingEvent::getFormattedMessage)
                            .filteredOn(line -> line.startsWith("Locks are on H2 2."))
                            .hasSize(1);
                });
    }

    @Test
    void aLockCanBeFollowedByItsToken() {
        logger.setLevel(Level.DEBUG);

        runner.withPropertyValues("distlock.store=memory").run(context -> {
            try (LockHandle lock = context.getBean(LockManager.class).acquire(LockRequest.of("stock", "sku-1"))) {
                String title = "lock 'stock:sku-1' with token " + lock.fencingToken();
                assertThat(lines.list)
                        .extracting(ILoggingEvent::getFormattedMessage)
                        .containsSubsequence(
                                "Requesting lock 'stock:sku-1', EXCLUSIVE, waiting at most PT5S",
                                "Acquired " + title + ", HELD");

                lock.release();

                assertThat(lines.list)
                        .extracting(ILoggingEvent::getFormattedMessage)
                        .contains("Releases " + title);
            }
        });
    }

    @Test
    void locksThatAreTurnedOffAreAWarning() {
        problems.addAppender(lines);
        runner.withPropertyValues("distlock.enabled=false")
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(lines.list).singleElement().satisfies(line -> {
            assertThat(line.getLevel()).isEqualTo(Level.WARN);
            assertThat(line.getFormattedMessage()).contains(LockProblem.DISABLED.tag());
        });
    }
}
