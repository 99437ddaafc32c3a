package io.distlock.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.distlock.devservers.DatabaseServer;
import io.distlock.generated.Observation.Aspect;
import io.distlock.generated.Options.Client;
import io.distlock.generated.Options.Item;
import io.distlock.generated.Options.Lookup;
import java.sql.Connection;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Random programs that are correct without distlock give the same results as an initiator and as an incoming call.
 *
 * <p>{@code -Dgenerated.seeds=7,42} selects programs. {@code -Dgenerated.duration=20m} instead checks consecutive seeds, starting at
 * {@code generated.first-seed}. A failure is printed as the body of a lambda for {@link Runner#run}.
 */
@Tag("database")
class GeneratedProgramsIT {

    private static final int DEFAULT_SEEDS = 18;

    private static DatabaseServer server;
    private static Runner runner;

    @BeforeAll
    static void start() {
        server = DatabaseServer.start();
        runner = new Runner(server);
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

        seeds().forEach(seed ->
                assertThatCode(() -> search.check(seed)).as("seed %d", seed).doesNotThrowAnyException());

        System.out.println(search.summary());
        assertThat(search.failures()).isEmpty();
        if (System.getProperty("generated.seeds") == null) {
            assertThat(search.shareWithoutExcuse()).as(search.summary()).isGreaterThan(0.5);
        }
    }

    @Test
    void callThatEscapesTheRollbackIsFoundAndShrunk() {
        Search search = new Search(
                (program, mode) -> runner.run(program::run, mode == Mode.CALL_ROLLBACK ? Mode.UNANNOTATED : mode),
                failure -> {});

        LongStream.range(0, DEFAULT_SEEDS)
                .takeWhile(seed -> search.failures().isEmpty())
                .forEach(search::check);

        assertThat(search.failures()).singleElement().satisfies(failure -> {
            assertThat(failure.mode()).isEqualTo(Mode.CALL_ROLLBACK);
            assertThat(failure.difference().aspect()).isEqualTo(Aspect.ROWS);
            assertThat(failure.program().flattened()).hasSizeLessThanOrEqualTo(3);
            assertThat(failure.program().toJava()).startsWith("w.request(View.NONE, () -> {");
        });
    }

    @Test
    void dirtyPoolThreadAndCacheAreObserved() {
        Observation observation = runner.run(
                w -> {
                    w.readCached(Item.PLAIN, Lookup.CACHEABLE);
                    w.jdbc(Client.JDBC).update("UPDATE stock SET amount = 1");
                    w.jdbc(Client.JDBC).execute((Connection pooled) -> {
                        DataSourceUtils.getTargetConnection(pooled)
                                .unwrap(Connection.class)
                                .setReadOnly(true);
                        return true;
                    });
                    TransactionSynchronizationManager.bindResource("key", "leaked");
                },
                Mode.ALONE);

        assertThat(List.of(Aspect.POOL, Aspect.THREAD, Aspect.CACHES))
                .allSatisfy(aspect -> assertThat(observation.get(aspect)).hasSize(1));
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
