package io.distlock.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.distlock.devservers.DatabaseServer;
import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.generated.Observation.Aspect;
import io.distlock.generated.Options.Client;
import io.distlock.generated.Options.Database;
import io.distlock.generated.Options.Ending;
import io.distlock.generated.Options.Item;
import io.distlock.generated.Options.Lookup;
import io.distlock.generated.Options.Manager;
import io.distlock.generated.Options.Release;
import io.distlock.generated.Options.Update;
import io.distlock.generated.Options.View;
import io.distlock.generated.Verdict.Difference;
import java.sql.Connection;
import java.util.List;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Random programs that are correct without distlock give the same results as an initiator and as an incoming call with joined
 * connections.
 *
 * <p>{@code -Dgenerated.seeds=7,42} selects programs. {@code -Dgenerated.duration=20m} instead checks consecutive seeds, starting at
 * {@code generated.first-seed}. A failure is printed as the body of a lambda for {@link Runner#run}.
 */
@Tag("database")
class GeneratedProgramsIT {

    private static final int DEFAULT_SEEDS = 48;

    private static DatabaseServer server;
    private static Runner runner;

    // Read before any program runs, because some fields are set on first use.
    private static List<String> fieldsBesidesPools;

    @BeforeAll
    static void start() {
        server = DatabaseServer.start();
        runner = new Runner(server);
        fieldsBesidesPools = runner.beanFields(Mode.ALONE, DataSource.class);
    }

    @AfterAll
    static void stop() {
        try {
            runner.close();
        } finally {
            server.close();
        }
    }

    @Test
    void programsBehaveAsTheyDoAlone() {
        Search search = new Search((program, mode) -> runner.run(program::run, mode), System.out::println);

        seeds().forEach(seed -> assertThatCode(() -> search.check(seed))
                .as("seed %d:%n%s", seed, Generator.program(seed).toJava())
                .doesNotThrowAnyException());

        System.out.println(search.summary());
        assertThat(search.failures()).isEmpty();
        if (System.getProperty("generated.seeds") == null) {
            assertThat(search.shareWithoutExcuse()).as(search.summary()).isGreaterThan(0.5);
        }
    }

    @Test
    void beansKeepTheirFieldsWithJoinedConnections() {
        // The manual states that the proxy of a pool or router has none.
        assertThat(runner.beanFields(Mode.INITIATOR_COMMIT, DataSource.class)).containsAll(fieldsBesidesPools);
    }

    @Test
    void callThatEscapesTheRollbackIsFoundAndShrunk() {
        Search search = new Search(
                (program, mode) -> runner.run(program::run, mode == Mode.CALL_ROLLBACK ? Mode.UNANNOTATED : mode),
                failure -> {});

        LongStream.range(0, DEFAULT_SEEDS)
                .takeWhile(seed -> search.failures().isEmpty())
                .forEach(seed -> search.check(seed));

        assertThat(search.failures()).singleElement().satisfies(failure -> {
            assertThat(failure.mode()).isEqualTo(Mode.CALL_ROLLBACK);
            assertThat(failure.difference().aspect()).isEqualTo(Aspect.ROWS);
            assertThat(failure.program().flattened()).hasSizeLessThanOrEqualTo(3);
            assertThat(failure.program().toJava()).startsWith("w.request(View.NONE, () -> {");
        });
    }

    @Test
    void warningExcusesOnlyItsOwnStep() {
        Step second = step("secondConnection", List.of(Database.EAST, Release.COMMIT));
        Step program = step("request", List.of(View.NONE), second, step("insert", List.of(Client.JDBC)));
        Observation alone = runner.run(program::run, Mode.ALONE);
        Function<String, Verdict> withoutRowOf = path -> new Oracle(
                        program,
                        mode -> mode == Mode.ALONE
                                ? alone
                                : new Observation(
                                                alone.aspects(),
                                                List.of(JoinedProblem.SECOND_CONNECTION_COMMIT.tag()),
                                                alone.returned())
                                        .keeping(Aspect.ROWS, row -> !row.contains(path)))
                .judge(Mode.INITIATOR_COMMIT);

        assertThat(withoutRowOf.apply("/1/").differences()).isEmpty();
        assertThat(withoutRowOf.apply("/2/").differences())
                .extracting(Difference::aspect)
                .containsExactly(Aspect.ROWS);
    }

    @Test
    void dirtyPoolThreadAndCacheAreObserved() {
        Observation observation = runner.run(
                w -> {
                    w.caches.readCached(Item.PLAIN, Lookup.CACHEABLE);
                    w.sql.jdbc(Client.JDBC).update("UPDATE stock SET history = 'changed'");
                    w.entities.findProduct();
                    w.sql.jdbc(Client.JDBC).update("UPDATE product SET history = 'changed'");
                    w.caches.contents.visits(Item.JCACHE).clear();
                    w.sql.jdbc(Client.JDBC).execute((Connection pooled) -> {
                        DataSourceUtils.getTargetConnection(pooled)
                                .unwrap(Connection.class)
                                .setReadOnly(true);
                        return true;
                    });
                    TransactionSynchronizationManager.bindResource("key", "leaked");
                },
                Mode.ALONE);

        assertThat(List.of(
                        Aspect.POOL, Aspect.THREAD, Aspect.STALE_ENTRIES, Aspect.LOST_ENTRIES, Aspect.STALE_ENTITIES))
                .allSatisfy(aspect -> assertThat(observation.get(aspect)).hasSize(1));
    }

    @Test
    void putInFailingScopeWithoutTransactionIsIncorrectAlone() {
        Step put = step("updateCached", List.of(Item.TRANSACTION_AWARE, Update.PUT_TRANSACTIONAL));
        Step scope = step("transaction", List.of(Manager.JPA, Propagation.SUPPORTS, Ending.EXCEPTION), put);
        Step program = step("request", List.of(View.NONE), step("readConcurrently", List.of()), scope);

        assertThat(runner.run(program::run, Mode.ALONE).get(Aspect.STALE_ENTRIES))
                .hasSize(1);
        assertThat(Limits.allow(program)).isFalse();
    }

    private static Step step(String name, List<Object> arguments, Step... body) {
        return new Step(Step.operationNamed(name), arguments, List.of(body));
    }

    private static LongStream seeds() {
        String seeds = System.getProperty("generated.seeds");
        if (seeds != null) {
            return Stream.of(seeds.split(",")).mapToLong(Long::parseLong);
        }
        LongStream consecutive = LongStream.iterate(Long.getLong("generated.first-seed", 0), seed -> seed + 1);
        String duration = System.getProperty("generated.duration");
        if (duration == null) {
            return consecutive.limit(DEFAULT_SEEDS);
        }
        long end = System.nanoTime() + DurationStyle.detectAndParse(duration).toNanos();
        return consecutive.takeWhile(seed -> System.nanoTime() - end < 0);
    }
}
