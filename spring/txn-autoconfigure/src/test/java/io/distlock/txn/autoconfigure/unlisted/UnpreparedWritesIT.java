package io.distlock.txn.autoconfigure.unlisted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.DatabaseServer;
import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.TransactionRolledBackException;
import io.distlock.txn.autoconfigure.RecordingParticipant;
import io.distlock.txn.autoconfigure.ServiceDatabase;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.autoconfigure.database.XaResources;
import io.distlock.txn.spi.TransactionParticipant;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** Which databases can write without a list of services, and so without a prepare. The log is in {@code orders}. */
@Tag("database")
class UnpreparedWritesIT {

    private static DatabaseServer server;

    private final ServiceDatabase orders = database();
    private final ServiceDatabase reports = database();
    private final ServiceDatabase archive = database();
    private final RecordingParticipant stock = new RecordingParticipant("stock");

    private final ApplicationContextRunner application = orders.instance()
            .withBean("orders", DataSource.class, () -> pool(orders), definition -> definition.setPrimary(true))
            .withBean("reports", DataSource.class, () -> pool(reports))
            .withBean("archive", DataSource.class, () -> pool(archive))
            .withBean(RecordingParticipant.class, () -> stock);

    @BeforeAll
    static void start() {
        server = DatabaseServer.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void databaseOfTheLogCommitsWithAnotherBranchAndAfterReadsElsewhere() {
        application.run(context -> {
            commit(context, () -> {
                read(context, "reports");
                write(context, "orders");
                stock.work(context.getBean(TransactionCoordinator.class));
            });

            assertThat(counts()).containsExactly(1, 0, 0);
            assertThat(stock.calls).startsWith("prepare", "commit");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "orders", "archive", "orders archive"})
    void onlyDatabaseThatWritesCommits(String read) {
        application.run(context -> {
            commit(context, () -> {
                List.of(read.split(" ", -1)).stream()
                        .filter(name -> !name.isEmpty())
                        .forEach(name -> read(context, name));
                write(context, "reports");
            });

            assertThat(counts()).containsExactly(0, 1, 0);
            assertNothingIsKept(context);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "archive", "stock"})
    void writeBesideAnotherOneIsRejected(String other) {
        application.run(context -> {
            assertThatExceptionOfType(TransactionRolledBackException.class)
                    .isThrownBy(() -> commit(context, () -> {
                        write(context, "reports");
                        if (other.equals("stock")) {
                            stock.work(context.getBean(TransactionCoordinator.class));
                        } else {
                            write(context, other);
                        }
                    }))
                    .withMessageContainingAll(
                            JoinedProblem.PREPARE_WITHOUT_SERVICES.tag(),
                            "distlock.txn.services",
                            "distlock.txn.xa.non-xa-data-sources");

            assertThat(counts()).containsExactly(0, 0, 0);
            assertThat(stock.calls).doesNotContain("prepare", "commit");
            assertNothingIsKept(context);
        });
    }

    @Test
    void exemptDatabaseWritesIndependently() {
        application
                .withPropertyValues("distlock.txn.xa.non-xa-data-sources=reports")
                .run(context -> {
                    commit(context, () -> {
                        write(context, "reports");
                        write(context, "orders");
                    });

                    assertThat(counts()).containsExactly(1, 1, 0);
                });
    }

    @Test
    void votesAndRecoveryInvolveOnlyTheOtherParticipants() {
        application.run(context -> assertThat(
                        context.getBean(TransactionEngines.class).engine("").participants())
                .extracting(TransactionParticipant::name)
                .contains("stock")
                .noneMatch(name -> name.startsWith(ServiceDatabase.SERVICE + ":")));
    }

    /** A session of a participant's own would mean that it lists or completes prepared branches. */
    private static void assertNothingIsKept(ApplicationContext context) {
        assertThat(context.getBean(XaResources.class).participants()).hasSize(3).allSatisfy(database -> {
            assertThat(database.ownSessions()).isZero();
            assertThat(database.liveBranches()).isZero();
        });
        assertThat(List.of("reports", "archive")).allSatisfy(name -> assertThat(
                        context.getBean(name, HikariDataSource.class).getHikariPoolMXBean())
                .satisfiesAnyOf(pool -> assertThat(pool).isNull(), pool -> assertThat(pool.getActiveConnections())
                        .isZero()));
    }

    private static void commit(ApplicationContext context, Runnable work) {
        context.getBean(TransactionCoordinator.class).run(TransactionOptions.of("order"), work::run);
    }

    private static void read(ApplicationContext context, String database) {
        new JdbcTemplate(context.getBean(database, DataSource.class)).execute("SELECT * FROM note");
    }

    private static void write(ApplicationContext context, String database) {
        new JdbcTemplate(context.getBean(database, DataSource.class)).update("INSERT INTO note VALUES (1)");
    }

    private List<Integer> counts() {
        return List.of(orders, reports, archive).stream()
                .map(database ->
                        database.jdbc().queryForList("SELECT id FROM note").size())
                .toList();
    }

    private static ServiceDatabase database() {
        ServiceDatabase database = ServiceDatabase.create(server, server.platform());
        database.jdbc().execute("CREATE TABLE note (id INT)");
        return database;
    }

    private static DataSource pool(ServiceDatabase database) {
        HikariDataSource pool = new HikariDataSource();
        pool.setDataSource(database.dataSource());
        pool.setMinimumIdle(1);
        return pool;
    }
}
