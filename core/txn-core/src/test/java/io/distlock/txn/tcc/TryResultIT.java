package io.distlock.txn.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.BranchId;
import io.distlock.txn.Outcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.engine.EngineOptions;
import io.distlock.txn.engine.EngineRuntime;
import io.distlock.txn.engine.EngineSetup;
import io.distlock.txn.engine.ParticipantCalls;
import io.distlock.txn.engine.TransactionEngine;
import io.distlock.txn.log.memory.MemoryDecisionLog;
import io.distlock.txn.log.memory.MemoryDecisions;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A try that generates an ID, on a real database. */
@Tag("database")
class TryResultIT {

    private static DatabaseServer server;

    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(2);
    private final List<String> journal = new CopyOnWriteArrayList<>();
    private final Problems problems = Problems.withDefaults();

    @BeforeAll
    static void start() throws Exception {
        server = DatabaseServer.start();
        BranchDatabase.create(server.dataSource(), server.platform());
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @AfterEach
    void stopThreads() {
        threads.shutdownNow();
    }

    @Test
    void confirmAndCancelGetTheResult() {
        assertThat(reserve(new WithResult()).commit()).isInstanceOf(Outcome.Committed.class);
        reserve(new WithResult()).rollback();

        assertThat(journal).containsExactly("confirm 7", "cancel 7");
        assertThat(reports()).isZero();
    }

    @Test
    void confirmGetsTheIdThatTheTrySetsOnItsArgument() {
        assertThat(reserve(new WithoutResult()).commit()).isInstanceOf(Outcome.Committed.class);

        assertThat(journal).containsExactly("confirm 7");
        assertThat(reports()).isZero();
    }

    @Test
    void confirmAloneMayTakeTheResultAlsoWithTheIntentFence() {
        assertThat(reserve(new ConfirmWithResult()).commit()).isInstanceOf(Outcome.Committed.class);
        reserve(new ConfirmWithResult()).rollback();

        assertThat(journal).containsExactly("confirm 7", "cancel 7");
        assertThat(reports()).isZero();
    }

    @Test
    void confirmWithTheBareResultIsToldAboutOptional() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> reserve(new BareResult()))
                .withMessageContaining("An Optional of the try's result may follow");
    }

    private Transaction reserve(Bookings target) {
        TccBean bean = TccBean.of(
                target.getClass(),
                () -> target,
                new JdbcLocalTransactions(server.dataSource()),
                TccOptions.defaults(),
                null,
                problems);
        TransactionEngine engine = new TransactionEngine(EngineSetup.of(
                new MemoryDecisionLog(new MemoryDecisions(new SplittableRandom()), "test", InstantSource.system()),
                new ParticipantCalls(bean.participants(), threads, threads, TestTimeout.LIMIT),
                new EngineRuntime(threads, System::nanoTime, InstantSource.system(), new SecureRandom()),
                EngineOptions.of("test").withCompletionPatience(TestTimeout.LIMIT)));
        Transaction transaction = engine.begin(TransactionOptions.of("book").withTimeout(TestTimeout.NEVER));
        try (TransactionCoordinator.Scope scope = engine.bind(transaction)) {
            assertThat(bean.proxy(Bookings.class, engine).reserve(new Booking()))
                    .isEqualTo(7);
        }
        return transaction;
    }

    private long reports() {
        AtomicLong count = new AtomicLong();
        problems.counts()
                .observe((key, number) ->
                        count.addAndGet(key.problem() == TccProblem.TRY_CHANGES_ARGUMENT ? number : 0));
        return count.get();
    }

    public static final class Booking {

        public @Nullable Long id;
    }

    interface Bookings {

        long reserve(Booking booking);
    }

    abstract static class GeneratingBookings implements Bookings {

        @Override
        @Try
        public long reserve(Booking booking) {
            booking.id = 7L;
            return booking.id;
        }
    }

    @TccParticipant("bookings")
    final class WithResult extends GeneratingBookings {

        @Confirm
        public void confirm(Booking booking, Optional<Long> id, BranchId branch) {
            journal.add("confirm " + id.orElseThrow());
        }

        @Cancel
        public void cancel(Booking booking, Optional<Long> id) {
            journal.add("cancel " + id.orElseThrow());
        }
    }

    @TccParticipant("bookings")
    final class WithoutResult extends GeneratingBookings {

        @Confirm
        public void confirm(Booking booking) {
            journal.add("confirm " + booking.id);
        }

        @Cancel
        public void cancel(Booking booking) {}
    }

    @TccParticipant(name = "bookings", fence = Fence.INTENT)
    final class ConfirmWithResult extends GeneratingBookings {

        @Confirm
        public void confirm(Booking booking, Optional<Long> id) {
            journal.add("confirm " + id.orElseThrow());
        }

        @Cancel
        public void cancel(Booking booking) {
            journal.add("cancel " + booking.id);
        }
    }

    @TccParticipant("bookings")
    static final class BareResult extends GeneratingBookings {

        @Confirm
        public void confirm(Booking booking, long id) {}

        @Cancel
        public void cancel(Booking booking) {}
    }
}
