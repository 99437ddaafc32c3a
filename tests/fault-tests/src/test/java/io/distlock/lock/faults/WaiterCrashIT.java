package io.distlock.lock.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.TestTimeout;
import io.distlock.devservers.WorkerProcess;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockRequest;
import io.distlock.lock.faults.LockNode.Grant;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;

/** A process dies, or stands still, while it waits. */
@ParameterizedClass
@StoresOfBuild(pauses = true)
class WaiterCrashIT {

    private static final Duration SESSION = Duration.ofSeconds(2);

    private static final String NAME = "queue";

    /** With a lease and a wait that never end, so that the next one is served because it is its turn. */
    private static final LockRequest REQUEST =
            LockWorker.request(NAME).withLeaseTime(TestTimeout.NEVER).withWaitTime(TestTimeout.NEVER);

    @Parameter
    Store store;

    private LockServer server;
    private LockNodes nodes;
    private LockHandle holder;

    @BeforeEach
    void lockIsHeld() {
        server = store.start();
        nodes = new LockNodes();
        holder = nodes.start(server.address()).acquire(REQUEST);
    }

    @AfterEach
    void stop() {
        nodes.close();
        server.close();
    }

    @Test
    void headOfTheQueueDiesBeforeTheRelease() throws Exception {
        try (WorkerProcess head = worker("head-dies")) {
            CompletableFuture<Grant> second = queueBehind(head);

            head.kill();
            long released = release();

            awaitServed("first in the queue killed", second, released);
        }
    }

    @Test
    void processThatWasJustWokenDies() throws Exception {
        try (WorkerProcess head = worker("woken-dies")) {
            CompletableFuture<Grant> second = queueBehind(head);
            head.pause();

            long released = release();
            Awaitility.await("it is the turn of the one that stands still, or was")
                    .atMost(TestTimeout.LIMIT)
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> server.isOffered(REQUEST.key()) || second.isDone());
            head.kill();

            awaitServed("woken process killed", second, released);
        }
    }

    @Test
    void processThatWasJustWokenStandsStillAndIsServedLater() throws Exception {
        try (WorkerProcess head = worker("woken-stops")) {
            CompletableFuture<Grant> second = queueBehind(head);
            head.pause();

            long released = release();
            Grant next = awaitServed("woken process stopped", second, released);
            head.resume();
            server.awaitQueue(REQUEST.key(), 1);
            long releasedAgain = System.nanoTime();
            next.handle().release();

            long waited = RedisProbe.millis(head.await("acquired", NAME).nanos() - releasedAgain);
            System.out.printf(
                    "measured: %s: process that had missed its turn served %d ms after the next release%n",
                    store, waited);
            assertThat(head.await("acquired", NAME).number("token"))
                    .isGreaterThan(next.handle().fencingToken());
        }
    }

    @Test
    void deadWaitersLeaveNoQueueBehind() throws Exception {
        try (WorkerProcess head = worker("queue-left")) {
            wait(head);
            server.awaitQueue(REQUEST.key(), 1);

            long killed = head.kill();
            Awaitility.await("no trace of the dead process")
                    .atMost(TestTimeout.LIMIT)
                    .until(() -> !server.hasTraceOfWaiters(REQUEST.key()));

            long after = RedisProbe.millis(System.nanoTime() - killed);
            System.out.printf("measured: %s: queue of a dead process gone after %d ms%n", store, after);
        }
    }

    private CompletableFuture<Grant> queueBehind(WorkerProcess head) {
        wait(head);
        server.awaitQueue(REQUEST.key(), 1);
        CompletableFuture<Grant> second = nodes.start(server.address()).acquireAsync(REQUEST);
        server.awaitQueue(REQUEST.key(), 2);
        return second;
    }

    private long release() {
        long before = System.nanoTime();
        holder.release();
        return before;
    }

    private WorkerProcess worker(String name) {
        return LockWorker.start(name + "-" + store, server.address(SESSION));
    }

    private static void wait(WorkerProcess head) {
        head.send("acquire", NAME, NAME, TestTimeout.NEVER.toMillis(), TestTimeout.NEVER.toMillis());
    }

    private Grant awaitServed(String what, CompletableFuture<Grant> waiting, long released) throws Exception {
        Grant grant = waiting.get(TestTimeout.SECONDS, TimeUnit.SECONDS);
        System.out.printf(
                "measured: %s: %s: next one served after %d ms%n",
                store, what, RedisProbe.millis(grant.nanos() - released));
        return grant;
    }
}
