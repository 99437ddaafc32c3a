package io.distlock.txn.xa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** When a call waits for a login, with a server that accepts only the logins that a test allows. */
class XaSessionsLoginTests {

    private final Pool pool = new Pool();
    private final XaSessions sessions = new XaSessions("orders", pool, XaOptions.defaults(), () -> 0);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CompletableFuture<Boolean> endOfFirstCall = new CompletableFuture<>();

    @AfterEach
    void stop() {
        endOfFirstCall.complete(true);
        threads.shutdownNow();
    }

    @Test
    void callTakesAFreedSessionWhileTheServerIsFull() throws Exception {
        XAResource first = occupyOneSession();
        Future<XAResource> second = waitingCall();

        endOfFirstCall.complete(true);

        assertThat(pool.logins).hasValue(1);
        assertThat(result(second)).isSameAs(first);
    }

    @Test
    void callTakesTheSpareWhileTheOtherSessionHangs() throws Exception {
        XAResource first = occupyOneSession();
        Future<XAResource> second = waitingCall();

        pool.accepted.release();

        assertThat(result(second)).isNotSameAs(first);
    }

    @Test
    void callsShareTheFirstLoginAndItsFailure() throws Exception {
        Future<XAResource> first = threads.submit(() -> sessions.call(resource -> resource));
        await().atMost(TestTimeout.LIMIT).until(() -> pool.logins.get() == 1);
        Future<XAResource> second = waitingCall();

        pool.isDown = true;
        pool.accepted.release();

        assertThatThrownBy(() -> result(first)).hasCauseInstanceOf(SQLException.class);
        assertThat(pool.logins).hasValue(1);
        assertThatThrownBy(() -> result(second)).hasCauseInstanceOf(SQLException.class);
        assertThat(pool.logins).hasValue(1);
    }

    @Test
    void callAfterAFailedLoginTriesAgain() throws Exception {
        pool.isDown = true;
        pool.accepted.release(2);
        assertThatThrownBy(() -> sessions.call(XaScan::list)).isInstanceOf(SQLException.class);

        pool.isDown = false;

        assertThat(sessions.call(XaScan::list)).isEmpty();
    }

    @Test
    void waitForASessionCanBeCutOff() throws Exception {
        occupyOneSession();
        BranchId branch = new BranchId(new TransactionId("0123456789abcdef", "fedcba9876543210", 1), "1", "orders");
        Future<XAResource> second = threads.submit(() -> sessions.call(branch, resource -> resource));
        await().atMost(TestTimeout.LIMIT).until(() -> pool.demands.get() > 1);

        sessions.cutOff(branch);

        assertThat(pool.logins).hasValue(1);
        assertThatThrownBy(() -> result(second)).hasCauseInstanceOf(XAException.class);
    }

    private XAResource occupyOneSession() throws Exception {
        CompletableFuture<XAResource> used = new CompletableFuture<>();
        pool.accepted.release();
        var unused = threads.submit(() -> sessions.call(resource -> used.complete(resource) && endOfFirstCall.join()));
        return result(used);
    }

    private Future<XAResource> waitingCall() {
        int before = pool.demands.get();
        Future<XAResource> call = threads.submit(() -> sessions.call(resource -> resource));
        await().atMost(TestTimeout.LIMIT).until(() -> pool.demands.get() > before);
        return call;
    }

    private static XAResource result(Future<XAResource> call) throws Exception {
        return call.get(TestTimeout.LIMIT.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Blocks each caller until the server accepts a login, as HikariCP does. */
    private static final class Pool implements RenewableSource {

        final Semaphore accepted = new Semaphore(0);
        final AtomicInteger logins = new AtomicInteger();

        /** Counts the logins and the requests for a spare. */
        final AtomicInteger demands = new AtomicInteger();

        volatile boolean isDown;

        @Override
        public Session open() throws Exception {
            demands.incrementAndGet();
            logins.incrementAndGet();
            accepted.acquire();
            if (isDown) {
                throw new SQLException("Connection refused", "08001");
            }
            XAResource resource = new FakeResource();
            return new Session() {
                @Override
                public XAResource resource() {
                    return resource;
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public int requestSpare() {
            int spares = accepted.availablePermits();
            demands.incrementAndGet();
            return spares;
        }
    }
}
