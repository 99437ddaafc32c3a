package io.distlock.txn.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.engine.FakeParticipant;
import io.distlock.txn.engine.ParticipantCalls;
import io.distlock.txn.remote.BranchCommand.Kind;
import io.distlock.txn.spi.BranchStatus;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each command that waits for a store also occupies a thread of its sender, which needs those threads for the next command. */
class SlowStoreCommandTests {

    private static final int COMMANDS = 12;
    private static final int WAITING_MAX = 1;
    private static final int INSTANCES = 16;
    private static final int SENDER_THREADS = 32;

    private final ExecutorService sender = Executors.newFixedThreadPool(SENDER_THREADS);
    private final ThreadPoolExecutor threads = (ThreadPoolExecutor) Executors.newCachedThreadPool();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ManualTimer alarms = new ManualTimer();
    private final CompletableFuture<Boolean> connection = new CompletableFuture<>();
    private final FakeParticipant stock = new FakeParticipant("stock");
    private final FakeParticipant bonus = new FakeParticipant("bonus");
    private final ParticipantCalls calls =
            new ParticipantCalls(List.of(stock, bonus), threads, alarms, TestTimeout.NEVER);
    private final BranchOrders orders =
            new BranchOrders(calls, new IncomingCalls(RemoteOptions.of("inventory")), () -> 0);
    private final String delivery =
            BranchNumber.withStores("1.7", Fingerprint.ofSum(Stores.of(calls).all()));

    @AfterEach
    void close() {
        connection.complete(true);
        sender.shutdownNow();
        threads.shutdownNow();
        timer.shutdownNow();
        alarms.shutdownNow();
    }

    @ParameterizedTest
    @CsvSource({"COMMIT, COMMITTED, COMMITTED", "ROLLBACK, ROLLED_BACK, ROLLED_BACK"})
    void commandsEndOtherBranchesAndRespondWithoutAcknowledging(Kind kind, BranchStatus status, BranchOutcome outcome) {
        bonus.beforeScan(connection::join);
        IntStream.rangeClosed(0, COMMANDS).forEach(i -> stock.prepareFor(branch(i)));

        List<CompletableFuture<BranchOutcome>> responses =
                IntStream.range(0, COMMANDS).mapToObj(i -> send(kind, i)).toList();

        await().atMost(TestTimeout.LIMIT)
                .until(() -> IntStream.range(0, COMMANDS).allMatch(i -> stock.status(branch(i)) == status));
        alarms.expireShortDelays();

        await().atMost(TestTimeout.LIMIT)
                .until(() ->
                        responses.stream().filter(CompletableFuture::isDone).count() == COMMANDS - WAITING_MAX);
        assertThat(responses)
                .filteredOn(CompletableFuture::isDone)
                .allMatch(response -> response.join() == BranchOutcome.UNFINISHED);
        for (int i = 0; i <= COMMANDS; i++) {
            assertThat(Services.await(send(kind, i))).isEqualTo(BranchOutcome.UNFINISHED);
        }
        assertThat(stock.branches.values()).containsOnly(status);

        connection.complete(true);
        responses.forEach(Services::await);
        // The thread of the waiting read can return its permit after the response.
        await().atMost(TestTimeout.LIMIT).until(() -> threads.getActiveCount() == 0);
        assertThat(Services.await(send(kind, COMMANDS))).isEqualTo(outcome);
    }

    @Test
    void manyInstancesLeaveThreadsToTheSender() {
        bonus.beforeScan(connection::join);
        List<BranchOrders> instances = Stream.generate(() -> new BranchOrders(
                        new ParticipantCalls(List.of(stock, bonus), threads, timer, TestTimeout.NEVER),
                        new IncomingCalls(RemoteOptions.of("inventory")),
                        () -> 0))
                .limit(INSTANCES)
                .toList();

        List<CompletableFuture<BranchOutcome>> responses = IntStream.range(0, 2 * SENDER_THREADS)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> send(instances.get(i % INSTANCES), Kind.COMMIT, i).join(), sender))
                .toList();

        await().atMost(TestTimeout.LIMIT)
                .until(() -> responses.stream()
                                .filter(Predicate.not(CompletableFuture::isDone))
                                .count()
                        < SENDER_THREADS);
    }

    private CompletableFuture<BranchOutcome> send(Kind kind, int number) {
        return send(orders, kind, number);
    }

    private CompletableFuture<BranchOutcome> send(BranchOrders instance, Kind kind, int number) {
        return instance.carryOut(new BranchCommand(
                        kind,
                        branch(number).transaction(),
                        delivery,
                        "inventory",
                        Instant.EPOCH,
                        Services.nonce(kind, 1)))
                .toCompletableFuture();
    }

    private BranchId branch(int number) {
        return new BranchId(
                new TransactionId("00000000000000c0", "00000000000000c1", number + 1L), delivery + ".1", "stock");
    }

    /** Runs tasks only on request, so that a pause does not make a store slow. */
    private static final class ManualTimer extends ScheduledThreadPoolExecutor {

        private final Queue<Runnable> shortDelays = new ConcurrentLinkedQueue<>();

        ManualTimer() {
            super(1);
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            ScheduledFuture<?> scheduled = super.schedule(task, TestTimeout.NEVER.toNanos(), TimeUnit.NANOSECONDS);
            if (unit.toNanos(delay) < TestTimeout.NEVER.toNanos()) {
                shortDelays.add((Runnable) scheduled);
            }
            return scheduled;
        }

        void expireShortDelays() {
            shortDelays.forEach(Runnable::run);
        }
    }
}
