package io.distlock.txn.xa;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.engine.EngineOptions;
import io.distlock.txn.engine.EngineRuntime;
import io.distlock.txn.engine.EngineSetup;
import io.distlock.txn.engine.ParticipantCalls;
import io.distlock.txn.engine.ProtocolProbe;
import io.distlock.txn.engine.TransactionEngine;
import io.distlock.txn.recovery.Recovery;
import io.distlock.txn.recovery.RecoveryOptions;
import io.distlock.txn.recovery.RecoveryReport;
import io.distlock.txn.spi.DecisionLog;
import io.distlock.txn.spi.TransactionParticipant;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Delayed;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** An engine with JTA over it, and recovery that only makes the passes that it is asked for. */
final class XaRig implements AutoCloseable {

    private static final EngineOptions OPTIONS =
            EngineOptions.of("rig").withRetry(Duration.ofMillis(10), Duration.ofMillis(50));

    final TransactionEngine engine;
    final XaTransactionManager manager;
    final XaSynchronizationRegistry registry;
    final ParticipantCalls calls;
    private final Recovery recovery;
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(2);
    private final AtomicLong skippedNanos = new AtomicLong();
    private final ExecutorService threads = Executors.newFixedThreadPool(16);

    XaRig(DecisionLog log, Collection<? extends TransactionParticipant> participants) {
        this(log, participants, ProtocolProbe.NONE);
    }

    XaRig(DecisionLog log, Collection<? extends TransactionParticipant> participants, ProtocolProbe probe) {
        this(log, participants, probe, Duration.ofMillis(2));
    }

    /**
     * A rig with a choice of threads.
     *
     * @param parallelFrom participants that answer sooner are called by the thread that waits, which alone can cut them off
     */
    XaRig(
            DecisionLog log,
            Collection<? extends TransactionParticipant> participants,
            ProtocolProbe probe,
            Duration parallelFrom) {
        this(log, participants, probe, parallelFrom, OPTIONS);
    }

    private XaRig(
            DecisionLog log,
            Collection<? extends TransactionParticipant> participants,
            ProtocolProbe probe,
            Duration parallelFrom,
            EngineOptions options) {
        timer.setRemoveOnCancelPolicy(true);
        calls = new ParticipantCalls(participants, () -> threads, timer, TestTimeout.LIMIT, parallelFrom);
        EngineSetup setup = EngineSetup.of(
                        log,
                        calls,
                        new EngineRuntime(timer, this::nanoTime, InstantSource.system(), new SplittableRandom(3)),
                        options)
                .withProbe(probe);
        engine = new TransactionEngine(setup);
        recovery = new Recovery(setup, RecoveryOptions.defaults(), engine::isOpen, inDoubt -> false, Optional.empty());
        manager = new XaTransactionManager(new EngineContext(engine, log, threads), TransactionOptions.of("jta"));
        registry = new XaSynchronizationRegistry(manager);
    }

    /** Creates a rig that never attributes a missing branch to recovery in another process, however long a commit takes. */
    static XaRig withoutOtherProcesses(
            DecisionLog log, Collection<? extends TransactionParticipant> participants, ProtocolProbe probe) {
        return new XaRig(log, participants, probe, Duration.ofMillis(2), OPTIONS.withUndisturbed(TestTimeout.NEVER));
    }

    RecoveryReport recover() {
        return recovery.pass().toCompletableFuture().join();
    }

    /** Advances the clock of the engine, and starts the scheduled tasks that are due within this time. Later tasks keep their delay. */
    void skip(Duration time) {
        skippedNanos.addAndGet(time.toNanos());
        for (Runnable task : timer.getQueue()) {
            if (((Delayed) task).getDelay(TimeUnit.NANOSECONDS) <= time.toNanos() && timer.remove(task)) {
                timer.execute(task);
            }
        }
    }

    private long nanoTime() {
        return System.nanoTime() + skippedNanos.get();
    }

    @Override
    public void close() {
        recovery.close();
        engine.close();
        timer.shutdownNow();
        threads.shutdownNow();
    }
}
