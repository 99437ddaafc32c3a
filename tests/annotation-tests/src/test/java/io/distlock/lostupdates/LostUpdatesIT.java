package io.distlock.lostupdates;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.Await;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.lock.LockLostException;
import io.distlock.lostupdates.Cell.Disturbance;
import io.distlock.lostupdates.Cell.Form;
import io.distlock.lostupdates.Cell.Manager;
import io.distlock.lostupdates.Cell.Placement;
import io.distlock.lostupdates.Cell.Stop;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A transaction that reads and writes under a lock loses no update. Each {@link Cell} runs as a {@link Race}, and {@link #expected} states
 * its result. The settings of locks are the defaults, except for a shorter lease on the instance that pauses.
 *
 * <p>After a fault, the promise does not cover JTA, R2DBC, other databases, clusters with several writers, sharding drivers, distributed
 * transactions on MySQL, lazy routers, {@code maxHoldTime}, keys beyond 64, or a value from an earlier transaction. The table has no such
 * cells.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LostUpdatesIT {

    private enum Expected {
        /** Both calls succeed. */
        BOTH_SUCCEED,
        /** The second call succeeds. The first commits, or is rolled back if it notices the loss in time. */
        SECOND_SUCCEEDS,
        /** The second call succeeds. The first is rolled back, because it knows that its lock is lost. */
        FIRST_ROLLS_BACK,
        /** Both calls are rejected before the code under the lock runs. */
        BOTH_REJECTED,
        /** The second overwrites the first: an exception to the promise. */
        UPDATE_LOST
    }

    private final Deployment deployment = new Deployment();
    private final ExecutorService workers = Executors.newFixedThreadPool(6);
    private final AtomicInteger accounts = new AtomicInteger();

    private static Expected expected(Cell cell) {
        if (cell.placement() == Placement.INSIDE_AFTER_READ_IN_TRANSACTION && !DatabaseServer.isPostgres()) {
            return Expected.BOTH_REJECTED; // under REPEATABLE READ, the transaction already has its snapshot
        }
        if (!cell.disturbance().isFault()) {
            return Expected.BOTH_SUCCEED;
        }
        return cell.disturbance() == Disturbance.PAUSE && cell.stop() != Stop.IN_COMMIT
                ? Expected.FIRST_ROLLS_BACK
                : Expected.SECOND_SUCCEEDS;
    }

    /** {@code run} and {@code unlock()} report a lost lock even if the transaction that they enclose has committed. */
    private static boolean mayThrowAfterCommit(Cell cell) {
        return cell.placement().isAround()
                && List.of(Form.RUN, Form.THREAD_LOCK, Form.REGISTRY).contains(cell.form());
    }

    static Stream<Arguments> table() {
        return Stream.of(Manager.values()).flatMap(manager -> Stream.of(Disturbance.values())
                .map(disturbance -> Arguments.of(manager, disturbance)));
    }

    @AfterAll
    void stop() {
        workers.shutdownNow();
        deployment.close();
    }

    @Tag("database")
    @ParameterizedTest(name = "{0} transactions, {1}")
    @MethodSource("table")
    void noUpdateIsLost(Manager manager, Disturbance disturbance) throws SQLException {
        verify(manager, disturbance, Cell.all(manager, disturbance));
    }

    @Tag("smoke")
    @ParameterizedTest
    @EnumSource(names = {"CONTENTION", "RESTART"})
    void noUpdateIsLostInASample(Disturbance disturbance) throws SQLException {
        List<Cell> cells = Cell.all(Manager.JPA, disturbance).stream()
                .filter(cell -> cell.stop() == Stop.IN_COMMIT)
                .toList();

        verify(Manager.JPA, disturbance, cells);
    }

    /** Spring Boot declares its JPA manager with a type that does not show that it accepts listeners. */
    @Tag("database")
    @Test
    void noUpdateIsLostWithLazyInitialization() throws SQLException {
        List<Cell> cells = Cell.all(Manager.JPA, Disturbance.RESTART).stream()
                .filter(cell -> cell.form() == Form.ANNOTATION && cell.stop() == Stop.IN_COMMIT)
                .toList();

        verify(Manager.JPA, Disturbance.RESTART, cells, "spring.main.lazy-initialization=true");
    }

    @Tag("database")
    @Test
    void withoutAdvisoryLocksARestartLosesUpdates() {
        String off = "distlock.fencing.advisory-locks=false";
        List<Cell> cells = Cell.all(Manager.JDBC, Disturbance.RESTART).stream()
                .filter(cell -> cell.stop() == Stop.IN_COMMIT && expected(cell) == Expected.SECOND_SUCCEEDS)
                .toList();

        List<Race> races = run(
                Disturbance.RESTART,
                cells,
                deployment.instance(Manager.JDBC, "first", off),
                deployment.instance(Manager.JDBC, "second", off));

        assertThat(races).isNotEmpty().allSatisfy(race -> {
            assertThat(violation(race, Expected.UPDATE_LOST)).isEmpty();
            assertThat(violation(race, expected(race.cell))).contains("an update is lost");
        });
    }

    private void verify(Manager manager, Disturbance disturbance, List<Cell> cells, String... properties)
            throws SQLException {
        Instance first = disturbance == Disturbance.PAUSE
                ? deployment.instance(manager, "first", "distlock.lease-time=3s")
                : deployment.instance(manager, "first", properties);
        Instance second = disturbance == Disturbance.LOCAL_CONTENTION
                ? first
                : deployment.instance(manager, "second", properties);

        List<String> violations = run(disturbance, cells, first, second).stream()
                .flatMap(race -> violation(race, expected(race.cell))
                        .map(violation -> "%s: %s (%s)".formatted(race.cell, violation, race))
                        .stream())
                .toList();

        assertThat(violations)
                .withFailMessage(() -> "%d of %d cells with %s transactions fail:%n%s"
                        .formatted(violations.size(), cells.size(), manager, String.join("\n", violations)))
                .isEmpty();
        assertThat(first.advisoryLocks() + second.advisoryLocks())
                .as("advisory locks left in the pools")
                .isZero();
    }

    private static Optional<String> violation(Race race, Expected expected) {
        Deposit first = race.first;
        if (expected == Expected.UPDATE_LOST) {
            return unless(
                    first.isCommitted() && race.second.hasSucceeded() && race.missing() == first.amount,
                    "the known loss did not occur");
        }
        if (race.missing() != 0) {
            return Optional.of(race.missing() > 0 ? "an update is lost" : "a failed transaction stored its update");
        }
        if (expected == Expected.BOTH_REJECTED) {
            return unless(isRejected(first) && isRejected(race.second), "a snapshot was not rejected");
        }
        boolean reportsLoss = first.failures().anyMatch(LockLostException.class::isInstance);
        boolean firstIsRight =
                switch (expected) {
                    case FIRST_ROLLS_BACK -> reportsLoss && !first.isCommitted();
                    case SECOND_SUCCEEDS ->
                        first.hasSucceeded()
                                || (reportsLoss && (!first.isCommitted() || mayThrowAfterCommit(race.cell)));
                    default -> first.hasSucceeded();
                };
        return unless(first.hasStopped(), "the first call ended before its stop")
                .or(() -> unless(race.wasLockedAtStop(), "the lock ended before the transaction"))
                .or(() -> unless(firstIsRight, "the first call contradicts " + expected))
                .or(() -> unless(race.second.hasSucceeded(), "the second call failed"));
    }

    private static boolean isRejected(Deposit deposit) {
        return !deposit.hasRead()
                && deposit.failures().anyMatch(failure -> String.valueOf(failure.getMessage())
                        .contains("[distlock:lock.inside-snapshot]"));
    }

    private static Optional<String> unless(boolean condition, String violation) {
        return condition ? Optional.empty() : Optional.of(violation);
    }

    /** As many cells as the pool has connections share one fault. */
    private List<Race> run(Disturbance disturbance, List<Cell> cells, Instance first, Instance second) {
        List<Race> races = cells.stream()
                .map(cell -> new Race(cell, accounts.incrementAndGet(), first, second))
                .toList();
        try {
            if (disturbance.isFault()) {
                for (int from = 0; from < races.size(); from += Instance.CONNECTIONS) {
                    List<Race> batch = races.subList(from, Math.min(from + Instance.CONNECTIONS, races.size()));
                    startAndLoseLocks(disturbance, batch, first);
                    inParallel(batch, Race::finish);
                }
            } else {
                inParallel(races, race -> {
                    race.startFirst();
                    race.finish();
                });
            }
        } finally {
            races.forEach(Race::abandon);
        }
        return races;
    }

    private void startAndLoseLocks(Disturbance fault, List<Race> races, Instance holder) {
        Runnable start = () -> inParallel(races, Race::startFirst);
        switch (fault) {
            case PAUSE -> {
                start.run();
                holder.redis().pause();
                try {
                    races.forEach(race -> Await.until("the lease expires", TestTimeout.LIMIT, () -> !race.isLocked()));
                } finally {
                    holder.redis().resume();
                }
                holder.awaitRedis();
            }
            case RESTART -> {
                start.run();
                deployment.restartRedis();
            }
            case PROMOTION -> deployment.promoteReplicaThatMisses(start);
            default -> throw new IllegalArgumentException(fault + " is not a fault");
        }
        assertThat(races).as("locks that survived the fault").noneMatch(Race::isLocked);
    }

    private void inParallel(List<Race> races, Consumer<Race> step) {
        CompletableFuture.allOf(races.stream()
                        .map(race -> CompletableFuture.runAsync(() -> step.accept(race), workers))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }
}
