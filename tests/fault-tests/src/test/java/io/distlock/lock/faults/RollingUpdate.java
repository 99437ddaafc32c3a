package io.distlock.lock.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.WorkerEvent;
import io.distlock.devservers.WorkerProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Locks pass between processes of two versions: {@code tests/compatibility/released} has the workers whose names begin with {@code old} run on
 * the build of a released version. No test of the build itself.
 */
@ParameterizedClass
@MethodSource("stores")
@Tag("database")
class RollingUpdate {

    private static final Duration LEASE = Duration.ofSeconds(6);
    private static final long PATIENCE = Duration.ofMinutes(2).toMillis();
    private static final int ROUNDS = 25;

    /** A waiter has one second to accept an offer. This leaves some of it for the response. */
    private static final Duration PAUSE_THAT_LOSES_A_TURN = Duration.ofMillis(800);

    @Parameter
    Store store;

    private final List<WorkerProcess> all = new ArrayList<>();
    private LockServer server;
    private PauseMonitor pauses;
    private WorkerProcess oldOne;
    private WorkerProcess oldTwo;
    private WorkerProcess newOne;
    private WorkerProcess newTwo;

    static List<Store> stores() {
        return DatabaseServer.isDefault() ? List.of(Store.REDIS, Store.ZOOKEEPER, Store.JDBC) : List.of(Store.JDBC);
    }

    @BeforeEach
    void start() {
        server = store.start();
        oldOne = launch("old-one");
        newOne = launch("new-one");
        oldTwo = launch("old-two");
        newTwo = launch("new-two");
        all.forEach(WorkerProcess::awaitReady);
        pauses = new PauseMonitor(server);
    }

    @AfterEach
    void stop() {
        all.forEach(WorkerProcess::close);
        server.close();
    }

    /** In the order in which they have asked, and also where a holder is killed. */
    @Test
    void lockPassesFromOneVersionToTheOther() {
        List<WorkerProcess> turns = List.of(oldOne, newOne, oldTwo, newTwo);
        for (int turn = 0; turn < turns.size(); turn++) {
            acquire(turns.get(turn), "turn", "acquire");
            if (turn == 0) {
                acquired(turns.get(turn), "turn");
            } else {
                server.awaitQueue(LockWorker.request("turn").key(), turn);
            }
            pauses.probe(all);
        }

        oldOne.send("release", "turn");
        List<WorkerProcess> queue = new ArrayList<>(List.of(newOne, oldTwo, newTwo));
        WorkerProcess second = removeNextHolder(queue, "turn");
        second.kill();
        WorkerProcess third = removeNextHolder(queue, "turn");
        third.kill();
        WorkerProcess last = removeNextHolder(queue, "turn");
        last.send("release", "turn");

        assertThat(last.await("released", "turn").value("outcome")).isEqualTo("RELEASED");
        assertThat(Stream.of(oldOne, second, third, last)
                        .map(worker -> acquired(worker, "turn").number("token")))
                .isSorted()
                .doesNotHaveDuplicates();
    }

    @Test
    void readersOfBothVersionsShareAndWritersWait() {
        acquire(oldOne, "shared", "read");
        acquire(newOne, "shared", "read");
        acquired(oldOne, "shared");
        acquired(newOne, "shared");
        pauses.probe(all);
        acquire(newTwo, "shared", "acquire");
        server.awaitQueue(LockWorker.request("shared").key(), queueWith(2, 1));
        acquire(oldTwo, "shared", "acquire");
        server.awaitQueue(LockWorker.request("shared").key(), queueWith(2, 2));
        pauses.probe(all);

        oldOne.send("release", "shared");
        oldOne.await("released", "shared");
        List<WorkerProcess> writers = new ArrayList<>(List.of(newTwo, oldTwo));
        assertThat(writers).noneMatch(writer -> writer.hasTold("acquired", "shared"));
        newOne.send("release", "shared");
        WorkerProcess first = removeNextHolder(writers, "shared");
        assertThat(writers).noneMatch(writer -> writer.hasTold("acquired", "shared"));
        first.send("release", "shared");

        removeNextHolder(writers, "shared");
    }

    @Test
    void neverTwoHoldAtOnceAndTokensGrow() {
        CompletableFuture<?>[] runs = all.stream()
                .map(worker -> CompletableFuture.runAsync(
                        () -> IntStream.range(0, ROUNDS).forEach(round -> takeAndRelease(worker, "round-" + round))))
                .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(runs).join();

        List<Tenure> tenures = all.stream()
                .flatMap(worker -> IntStream.range(0, ROUNDS).mapToObj(round -> Tenure.of(worker, "round-" + round)))
                .filter(Tenure::sure)
                .sorted(Comparator.comparingLong(Tenure::token))
                .toList();
        assertThat(tenures).hasSizeGreaterThan(ROUNDS);
        for (int i = 1; i < tenures.size(); i++) {
            assertThat(tenures.get(i).token()).isGreaterThan(tenures.get(i - 1).token());
            assertThat(tenures.get(i).from()).isGreaterThan(tenures.get(i - 1).until());
        }
    }

    /** Semaphores are locks whose keys both must make in the same way. */
    @Test
    void permitsAreCountedTogether() {
        for (WorkerProcess worker : List.of(oldOne, newOne)) {
            worker.send("permit", "permit", "permits", LEASE.toMillis(), 2);
            worker.await("permitted", "permit");
        }
        oldTwo.send("permit", "permit", "permits", LEASE.toMillis(), 2);

        newOne.kill();

        assertThat(oldTwo.await("permitted", "permit").number("number"))
                .isEqualTo(newOne.await("permitted", "permit").number("number"));
        assertThat(oldOne.await("permitted", "permit").number("number"))
                .isNotEqualTo(oldTwo.await("permitted", "permit").number("number"));
    }

    private WorkerProcess launch(String name) {
        WorkerProcess worker =
                WorkerProcess.launch(name + "-" + store, LockWorker.class, List.of(), server.address(LEASE));
        all.add(worker);
        return worker;
    }

    /**
     * Waits for the next holder, which must be the head of the queue. The head may be overtaken only after a measured pause, and never
     * on ZooKeeper, where a place lasts as long as the session.
     */
    private WorkerProcess removeNextHolder(List<WorkerProcess> queue, String id) {
        WorkerProcess holder = await().atMost(Duration.ofMillis(PATIENCE))
                .pollInterval(Duration.ofMillis(50))
                .until(
                        () -> {
                            Optional<WorkerProcess> next = queue.stream()
                                    .filter(worker -> worker.hasTold("acquired", id) || worker.hasTold("refused", id))
                                    .findFirst();
                            pauses.probe(queue);
                            return next;
                        },
                        Optional::isPresent)
                .orElseThrow();
        acquired(holder, id);
        if (holder != queue.get(0)) {
            assertThat(store).as("store on which a waiter was overtaken").isNotEqualTo(Store.ZOOKEEPER);
            assertThat(pauses.longest())
                    .as("longest pause before a waiter was overtaken")
                    .isGreaterThan(PAUSE_THAT_LOSES_A_TURN);
        }
        queue.remove(holder);
        return holder;
    }

    /** Readers count as waiting where a lock is its queue. */
    private int queueWith(int readers, int writers) {
        return store == Store.ZOOKEEPER ? readers - 1 + writers : writers;
    }

    private static void acquire(WorkerProcess worker, String lock, String how) {
        worker.send(how, lock, lock, LEASE.toMillis(), PATIENCE);
    }

    /** Waits until a worker has the lock; fails at once if it was refused. */
    private static WorkerEvent acquired(WorkerProcess worker, String id) {
        await().atMost(Duration.ofMillis(PATIENCE))
                .pollInterval(Duration.ofMillis(5))
                .until(() -> worker.hasTold("acquired", id) || worker.hasTold("refused", id));
        assertThat(worker.told()).noneMatch(event -> event.is("refused", id));
        return worker.await("acquired", id);
    }

    private static void takeAndRelease(WorkerProcess worker, String id) {
        worker.send("acquire", id, "contended", LEASE.toMillis(), PATIENCE);
        acquired(worker, id);
        worker.send("check", id);
        worker.await("checked", id);
        worker.send("release", id);
        worker.await("released", id);
    }

    /**
     * When a worker had the lock, by the clock that all processes share.
     *
     * @param sure whether it still had it at the end; on a machine that is too busy it may have lost it
     */
    private record Tenure(long token, long from, long until, boolean sure) {

        static Tenure of(WorkerProcess worker, String id) {
            WorkerEvent acquired = acquired(worker, id);
            WorkerEvent checked = worker.await("checked", id);
            boolean valid = Boolean.parseBoolean(checked.value("valid"));
            return new Tenure(acquired.number("token"), acquired.nanos(), checked.nanos(), valid);
        }
    }
}
