package io.distlock.lock.quorum;

import io.distlock.concurrent.Stages;
import io.distlock.consensus.Register;
import io.distlock.diagnostics.Problems;
import io.distlock.lock.LockKey;
import io.distlock.lock.ReleaseOutcome;
import io.distlock.lock.spi.AcquireCommand;
import io.distlock.lock.spi.AcquireResult;
import io.distlock.lock.spi.LockCapability;
import io.distlock.lock.spi.LockPage;
import io.distlock.lock.spi.LockRecord;
import io.distlock.lock.spi.LockStore;
import io.distlock.lock.spi.LockStoreListener;
import io.distlock.lock.spi.Owner;
import io.distlock.lock.spi.Renewal;
import io.distlock.lock.spi.RenewalResult;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * Locks in registers that a majority of independent servers agrees on: one register for each lock. No failover of a server, no restart
 * and no clock can give a fencing token twice, as long as the registers keep their promise; and while no two monotonic clocks differ
 * by more than a tenth in their rate, no two processes hold a lock at once.
 *
 * <pre>{@code
 * LockStore store = QuorumLockStore.create(register, QuorumLockStoreOptions.defaults());
 * try (LockEngine locks = LockEngine.start(store)) {
 *     // ..
 * }
 * }</pre>
 *
 * <p>It has no queue: the process that polls first after a release gets the lock, and the one that released it waits for {@code pollMax}
 * before it asks again while others wait. It has no hints: a process whose lock was released by force notices at its next renewal. It
 * cannot list all locks. Registers are never deleted, because a fencing token must not come again: each lock that was ever asked for takes
 * its name and 100 to 300 bytes on every server, so do not use keys without bound, such as request ids. A process warns beyond 10,000 keys.
 *
 * <p>A holder counts as dead when its register has not changed for a whole lease, counted from the first attempt of another process.
 * A lock that is kept for a minimum time is freed by the process that kept it, or in the same way.
 *
 * <p>Each call ends within the time-out of the register. It takes one round trip to a majority to renew or release a lock, to acquire one
 * that this process held last, and to find one taken, which does not delay its holder; two or three to acquire any other. Thread-safe; one
 * daemon thread.
 */
public final class QuorumLockStore implements LockStore {

    private static final String WRITE_FAILED = "No majority of the servers confirmed the last write of this process."
            + " If locks keep failing, check whether the servers' memory or disks are full.";

    private final LockRegisters registers;
    private final QuorumRuntime runtime;
    private final LockRules rules;
    private final DeadHolderDetector detector;
    private final ReacquireDelay reacquireDelay;
    private final Runnable afterClose;
    private volatile KeyCountCheck keys = new KeyCountCheck(Problems.withDefaults());

    QuorumLockStore(
            Register register,
            QuorumLockStoreOptions options,
            QuorumRuntime runtime,
            LockRules rules,
            Runnable afterClose) {
        this.registers = new LockRegisters(register.direct(), options.keyPrefix());
        this.runtime = runtime;
        this.rules = rules;
        this.detector = new DeadHolderDetector(runtime, rules, options, this::clear);
        this.reacquireDelay = new ReacquireDelay(runtime, options.pollMax());
        this.afterClose = afterClose;
    }

    /** A store on these registers, which stay the caller's to close, after the store. Sends nothing yet. */
    public static QuorumLockStore create(Register register, QuorumLockStoreOptions options) {
        QuorumRuntime runtime = QuorumRuntime.system();
        return new QuorumLockStore(register, options, runtime, new LockRules(), () -> runtime.timer()
                .shutdown());
    }

    /** A store with time and randomness that stay the caller's, for simulations. */
    public static QuorumLockStore create(Register register, QuorumLockStoreOptions options, QuorumRuntime runtime) {
        return new QuorumLockStore(register, options, runtime, new LockRules(), () -> {});
    }

    /**
     * Replaces the default actions of problems with those of an application. Internal.
     *
     * @hidden
     */
    public void reportTo(Problems application) {
        keys = new KeyCountCheck(application);
    }

    @Override
    public String name() {
        return "quorum";
    }

    /** None. */
    @Override
    public Set<LockCapability> capabilities() {
        return Set.of();
    }

    /** Does nothing: there are no hints. */
    @Override
    public void listen(String process, LockStoreListener listener) {}

    @Override
    public CompletionStage<AcquireResult> acquire(AcquireCommand command) {
        keys.used(command.key());
        return reacquireDelay.attempt(command.key(), () -> attempt(command));
    }

    private CompletionStage<AcquireResult> attempt(AcquireCommand command) {
        LockKey key = command.key();
        if (!detector.showsLiving(key)) {
            return take(command, detector.dead(key));
        }
        // read first if the holder is alive: an attempt to write would cost its next renewal a round trip
        return registers.read(key).thenCompose(found -> {
            boolean nothingToDo =
                    rules.acquire(found, command, Optional.empty()).equals(found);
            return nothingToDo ? CompletableFuture.completedFuture(busy(key, found)) : take(command, Optional.empty());
        });
    }

    private CompletionStage<AcquireResult> take(AcquireCommand command, Optional<ObservedHolder> dead) {
        LockKey key = command.key();
        return registers
                .change(key, found -> rules.acquire(found, command, dead))
                .thenApply(after -> {
                    Optional<HolderRecord> own =
                            after.holder().filter(taken -> taken.owner().equals(command.owner()));
                    if (own.isEmpty()) {
                        return busy(key, after);
                    }
                    detector.forget(key);
                    HolderRecord holder = own.get();
                    return new AcquireResult.Granted(
                            holder.firstToken(), after.lastToken(), after.wanted(), holder.lease());
                });
    }

    private AcquireResult busy(LockKey key, RegisteredLock found) {
        found.holder().ifPresent(taken -> detector.saw(key, taken, found));
        return new AcquireResult.Busy(detector.untilNextLook(key));
    }

    @Override
    public CompletionStage<List<RenewalResult>> renew(List<Renewal> renewals) {
        if (renewals.size() == 1) {
            return renew(renewals.get(0)).thenApply(List::of);
        }
        return Stages.all(renewals, this::renew);
    }

    private CompletionStage<RenewalResult> renew(Renewal renewal) {
        return registers
                .change(renewal.key(), found -> rules.renew(found, renewal.owner(), renewal.lease()))
                .thenApply(after -> {
                    if (!after.isOf(renewal.owner())) {
                        return after.holder().isPresent() ? RenewalResult.TAKEN : RenewalResult.LOST;
                    }
                    return after.wanted() ? RenewalResult.RENEWED_CONTENDED : RenewalResult.RENEWED;
                });
    }

    /** One: every lock has a register of its own, and its outcome does not wait for that of others. */
    @Override
    public int renewalBatchMax() {
        return 1;
    }

    /**
     * {@inheritDoc}
     *
     * <p>In rare cases, after a majority was away for a time, a release that took effect is answered with {@code NOT_HELD}.
     */
    @Override
    public CompletionStage<ReleaseOutcome> release(LockKey key, Owner owner, Duration keepFor) {
        ReacquireDelay.Release release = reacquireDelay.begin(key);
        TrackedChange change = new TrackedChange(found -> rules.release(found, owner, keepFor));
        return registers
                .change(key, change)
                .whenComplete((after, failure) ->
                        release.ended(failure == null && change.tookEffect() && after.wanted() && keepFor.isZero()))
                .thenApply(after -> {
                    if (after.isOf(owner)) {
                        after.holder().ifPresent(kept -> detector.saw(key, kept, after));
                    }
                    return change.outcome();
                });
    }

    /**
     * {@inheritDoc}
     *
     * <p>The time since is when this process first saw the holder, and the lease that is left is an upper bound. The number of waiting
     * processes is 1 if there are any.
     */
    @Override
    public CompletionStage<Optional<LockRecord>> inspect(LockKey key) {
        return registers.read(key).thenApply(found -> found.holder().map(taken -> {
            Duration left = detector.saw(key, taken, found);
            Instant since = runtime.wallClock().instant().minus(taken.lease()).plus(left);
            return new LockRecord(
                    key,
                    taken.firstToken(),
                    found.lastToken(),
                    taken.description(),
                    since,
                    left,
                    found.wanted() ? 1 : 0);
        }));
    }

    @Override
    public CompletionStage<LockPage> list(Optional<String> cursor, int limit) {
        throw new UnsupportedOperationException("Registers cannot be listed");
    }

    /**
     * {@inheritDoc}
     *
     * <p>The evicted process is not told: it notices at its next renewal, after a third of its lease at the latest.
     */
    @Override
    public CompletionStage<ReleaseOutcome> forceRelease(LockKey key, long expectedToken) {
        TrackedChange change = new TrackedChange(found -> rules.evict(found, expectedToken));
        return registers.change(key, change).thenApply(after -> change.outcome());
    }

    @Override
    public CompletionStage<Void> ping() {
        return registers.ping();
    }

    /** Reports a failed write until another one succeeds, because full servers still respond to {@link #ping}. Sends nothing. */
    @Override
    public CompletionStage<List<String>> warnings() {
        return CompletableFuture.completedFuture(registers.lastWriteFailed() ? List.of(WRITE_FAILED) : List.of());
    }

    /** Stops watching for dead holders, and freeing locks that are kept. Locks that are held stay in their registers. */
    @Override
    public void close() {
        detector.close();
        afterClose.run();
    }

    /** Locks that leave a trace in this process, for tests of leaks. */
    int traces() {
        return detector.size() + reacquireDelay.size();
    }

    private CompletionStage<Void> clear(LockKey key, ObservedHolder dead) {
        return registers
                .read(key)
                .thenCompose(found -> rules.isSame(dead, found)
                        ? registers.change(key, now -> rules.clear(now, dead)).thenAccept(after -> {})
                        : CompletableFuture.completedFuture(null));
    }

    /**
     * Ends a grant, and remembers whether there was one: the register does not tell afterwards. The register runs the change as often as it
     * needs, one run after the other; the latest one counts.
     */
    private static final class TrackedChange implements UnaryOperator<RegisteredLock> {

        private final UnaryOperator<RegisteredLock> rule;
        private volatile boolean tookEffect;

        TrackedChange(UnaryOperator<RegisteredLock> rule) {
            this.rule = rule;
        }

        @Override
        public RegisteredLock apply(RegisteredLock found) {
            RegisteredLock next = rule.apply(found);
            tookEffect = !next.equals(found);
            return next;
        }

        boolean tookEffect() {
            return tookEffect;
        }

        ReleaseOutcome outcome() {
            return tookEffect ? ReleaseOutcome.RELEASED : ReleaseOutcome.NOT_HELD;
        }
    }
}
