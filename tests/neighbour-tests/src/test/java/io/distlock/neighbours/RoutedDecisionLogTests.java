package io.distlock.neighbours;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.DatabaseProblem;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.log.jdbc.DecisionLogSchema;
import io.distlock.txn.spi.DecisionLog;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/** The decision log on a router stays in the database that background threads get. */
@Tag("slow")
class RoutedDecisionLogTests {

    private static final ThreadLocal<DataSource> TENANT = new InheritableThreadLocal<>();

    private final DataSource home = database();
    private final DataSource other = database();
    private final AtomicReference<DataSource> defaultTarget = new AtomicReference<>(home);

    private final ApplicationContextRunner runner = JdbcApplication.runner()
            .withPropertyValues("distlock.store=memory")
            .withBean(DataSource.class, Router::new)
            .withBean(Mail.class, Mail::new)
            .withBean(Orders.class);

    @AfterEach
    void clearTenant() {
        TENANT.remove();
    }

    @Test
    void logIgnoresTenantsAndFollowsOnlyItsOwnDatabase() {
        TENANT.set(other);
        runner.run(context -> {
            JdbcTemplate elsewhere = new JdbcTemplate(other);
            Runnable order = () -> context.getBean(Orders.class)
                    .order(
                            text -> context.getBean(TransactionTemplate.class).executeWithoutResult(status -> {}),
                            "lamp");
            order.run();
            assertThat(elsewhere.queryForList("SHOW TABLES")).isEmpty();
            assertThat(context.getBean(Mail.class).sent()).isEqualTo(1);
            TENANT.remove();

            DecisionLog log =
                    context.getBean(TransactionEngines.class).running("").log();
            DecisionLogSchema.create(other, "distlock_txn_");
            defaultTarget.set(other);
            assertThat(log.ping())
                    .failsWithin(TestTimeout.LIMIT)
                    .withThrowableThat()
                    .withMessageContaining("but distlock uses");

            DataSource replica = database();
            new JdbcTemplate(home).queryForList("SCRIPT", String.class).forEach(new JdbcTemplate(replica)::execute);
            defaultTarget.set(replica);
            assertThat(log.ping()).succeedsWithin(TestTimeout.LIMIT);
        });
    }

    @Test
    void routerCanBeRejected() {
        runner.withPropertyValues("distlock.diagnostics.reject=database.variable-log")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining(DatabaseProblem.VARIABLE_LOG.tag())
                        .hasStackTraceContaining("routes between several data sources"));
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void serviceLogWarnsThatItHasNoReservedConnections(CapturedOutput output) {
        runner.withPropertyValues(
                        "spring.application.name=order",
                        "distlock.txn.log.scope=service",
                        "distlock.txn.http.enabled=true",
                        "distlock.txn.http.secret=a-secret-for-tests-of-32-bytes-or-more")
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output)
                .containsPattern(
                        "WARN.*distlock.txn.log.jdbc.url.*" + Pattern.quote(DatabaseProblem.SHARED_LOG_POOL.tag()));
    }

    private static DataSource database() {
        return new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1", "sa", "");
    }

    private final class Router extends AbstractRoutingDataSource {

        Router() {
            setTargetDataSources(Map.of(home, home, other, other));
        }

        @Override
        protected DataSource determineCurrentLookupKey() {
            return Objects.requireNonNullElse(TENANT.get(), defaultTarget.get());
        }

        @Override
        protected DataSource determineTargetDataSource() {
            return determineCurrentLookupKey();
        }
    }
}
