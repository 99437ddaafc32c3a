package io.distlock.lock.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.TestTimeout;
import io.distlock.devservers.WorkerProcess;
import io.distlock.lock.LockRequest;
import io.distlock.lock.faults.LockNode.Grant;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;

/** The holder's process is killed, again and again. */
class HolderCrashIT {

    private static final int CROWD = 100;

    @ParameterizedTest
    @StoresOfBuild
    void nextHolderHasTheLockOfAKilledProcess(Store store) throws Exception {
        Duration lease = store.shortLease();
        try (LockServer server = store.start();
                LockNodes nodes = new LockNodes();
                WorkerProcess holder = LockWorker.start("holder-crash-" + store, server.address(lease))) {
            LockRequest request = LockWorker.request("crash").withWaitTime(TestTimeout.NEVER);
            holder.send("acquire", "first", "crash", lease.toMillis(), TestTimeout.LIMIT.toMillis());
            long firstToken = holder.await("acquired", "first").number("token");
            CompletableFuture<Grant> waiting = nodes.start(server.address()).acquireAsync(request);
            server.awaitWaiting(request, waiting);

            long killed = holder.kill();
            Grant next = waiting.get(TestTimeout.SECONDS, TimeUnit.SECONDS);

            long after = RedisProbe.millis(next.nanos() - killed);
            System.out.printf(
                    "measured: %s: lock of a killed process taken over after %d ms, lease %s%n", store, after, lease);
            assertThat(next.handle().fencingToken()).isGreaterThan(firstToken);
        }
    }

    /** The holder lives until all those have given up who wait for a moment only. */
    @ParameterizedTest
    @StoresOfBuild
    void crowdOfWaitersIsServedInTurnAndTimesOutWhileTheLockIsHeld(Store store) {
        Duration lease = Duration.ofSeconds(6);
        try (LockServer server = store.start();
                LockNodes nodes = new LockNodes();
                WorkerProcess holder = LockWorker.start("holder-crash-crowd-" + store, server.address(lease))) {
            LockRequest patient = LockWorker.request("crash").withWaitTime(TestTimeout.NEVER);
            Duration hurry = Duration.ofMillis(600);
            holder.send("acquire", "first", "crash", lease.toMillis(), TestTimeout.LIMIT.toMillis());
            holder.await("acquired", "first");
            LockNode node = nodes.start(server.address());

            long asked = System.nanoTime();
            List<CompletableFuture<Long>> hurried = IntStream.range(0, CROWD)
                    .mapToObj(i -> node.acquireAsync(patient.withWaitTime(hurry))
                            .handle((grant, failure) -> failure == null ? -1 : System.nanoTime() - asked))
                    .toList();
            List<CompletableFuture<Grant>> served = IntStream.range(0, CROWD)
                    .mapToObj(i -> node.acquireAsync(patient).thenApply(grant -> {
                        grant.handle().releaseAsync();
                        return grant;
                    }))
                    .toList();
            LongSummaryStatistics ended =
                    inTheEnd(hurried).mapToLong(Long::longValue).summaryStatistics();
            long killed = holder.kill();
            LongSummaryStatistics grants =
                    inTheEnd(served).mapToLong(Grant::nanos).summaryStatistics();

            System.out.printf(
                    "measured: %s: %d waiters timed out after %d to %d ms of %s; %d others served %d to %d ms after the kill%n",
                    store,
                    CROWD,
                    RedisProbe.millis(ended.getMin()),
                    RedisProbe.millis(ended.getMax()),
                    hurry,
                    CROWD,
                    RedisProbe.millis(grants.getMin() - killed),
                    RedisProbe.millis(grants.getMax() - killed));
            assertThat(ended.getMin()).isGreaterThanOrEqualTo(hurry.toNanos());
            assertThat(inTheEnd(served).map(grant -> grant.handle().fencingToken()))
                    .isSorted()
                    .doesNotHaveDuplicates();
        }
    }

    private static <T> Stream<T> inTheEnd(List<CompletableFuture<T>> results) {
        return results.stream().map(result -> result.orTimeout(TestTimeout.SECONDS, TimeUnit.SECONDS)
                .join());
    }
}
