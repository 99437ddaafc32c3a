package io.distlock.txn.log.quorum;

import io.distlock.diagnostics.BackgroundJob;
import io.distlock.diagnostics.Printable;
import io.distlock.txn.DecisionLogException;
import io.distlock.txn.log.LogListeners;
import io.distlock.txn.spi.DecisionLogListener;
import io.distlock.txn.spi.Incarnation;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the incarnation of this process, renews its lease and notices its end. Only progress depends on this: the register itself refuses a
 * COMMIT of an incarnation that is fenced. Thread-safe: guarded by this; listeners are called without its lock.
 */
final class IncarnationManager {

    private static final Logger log = LoggerFactory.getLogger(IncarnationManager.class);
    private static final int BEATS_PER_LEASE = 3;

    private final OwnerRegisters registers;
    private final Directory directory;
    private final Supplier<CompletionStage<String>> identity;
    private final LogRuntime runtime;
    private final String description;
    private final Duration lease;
    private final LogListeners listeners = new LogListeners();
    private final BackgroundJob heartbeat = BackgroundJob.frequent(
            log, "Heartbeats to the decision log fail, so other instances may abort the transactions of this one");
    private final AtomicBoolean beating = new AtomicBoolean();
    private final Present present;
    private Optional<CompletableFuture<Incarnation>> opening = Optional.empty();

    /** Has a register, and may not be listed yet: attempts to list one share it, so those that fail leave one register behind in all. */
    private Optional<String> unlisted = Optional.empty();

    private Optional<Future<?>> heart = Optional.empty();
    private boolean closed;

    /** The incarnation that is in use, to be asked without a lock; written under that of the lifetime. */
    static final class Present {

        private volatile Optional<Incarnation> incarnation = Optional.empty();

        boolean is(String id) {
            return incarnation.filter(own -> own.id().equals(id)).isPresent();
        }
    }

    IncarnationManager(
            Present present,
            OwnerRegisters registers,
            Directory directory,
            Supplier<CompletionStage<String>> identity,
            LogRuntime runtime,
            QuorumDecisionLogOptions options) {
        this.present = present;
        this.registers = registers;
        this.directory = directory;
        this.identity = identity;
        this.runtime = runtime;
        this.description = options.description();
        this.lease = options.lease();
    }

    void listen(DecisionLogListener listener) {
        listeners.add(listener);
    }

    CompletionStage<Incarnation> incarnation() {
        CompletableFuture<Incarnation> answer = new CompletableFuture<>();
        synchronized (this) {
            if (closed) {
                return CompletableFuture.failedStage(isClosed());
            }
            if (present.incarnation.isPresent()) {
                return CompletableFuture.completedStage(present.incarnation.get());
            }
            if (opening.isPresent()) {
                return opening.get().minimalCompletionStage();
            }
            opening = Optional.of(answer);
        }
        open().whenComplete((incarnation, failure) -> {
            if (failure == null) {
                opened(incarnation, answer);
            } else {
                notOpened(failure, answer);
            }
        });
        return answer.minimalCompletionStage();
    }

    /** The incarnation cannot commit any more; nothing happens if it is not the present one. */
    void end(String incarnation) {
        synchronized (this) {
            if (!present.is(incarnation)) {
                return;
            }
            present.incarnation = Optional.empty();
        }
        registers.release(incarnation);
        listeners.incarnationEnded(incarnation);
    }

    /** Opens nothing any more; answers what is left to be fenced. */
    synchronized Optional<String> close() {
        closed = true;
        heart.ifPresent(future -> future.cancel(false));
        heart = Optional.empty();
        Optional<String> last = present.incarnation.map(Incarnation::id);
        present.incarnation = Optional.empty();
        return last;
    }

    /** The register comes before the list, so that nobody ever makes one whose retirement others may have seen. */
    private CompletionStage<Incarnation> open() {
        return identity.get().thenCompose(own -> made().thenCompose(id -> directory
                .add(
                        id,
                        runtime.wallClock().instant(),
                        description,
                        () -> Evictions.retireOldest(own, directory, registers))
                .thenApply(done -> new Incarnation(own, id))));
    }

    /**
     * Makes a register, once for each name. A change whose outcome is unknown may take effect at any later time, also after others have
     * retired what a second attempt had made: the incarnation would live again, and a COMMIT that is late too would find it as it was.
     */
    private CompletionStage<String> made() {
        Optional<String> ready = unlisted();
        if (ready.isPresent()) {
            return CompletableFuture.completedStage(ready.get());
        }
        String id = runtime.newIdentity();
        return registers.create(id, OwnerState.alive(lease)).thenApply(created -> {
            if (!created) {
                throw new DecisionLogException("Incarnation %s exists already".formatted(id));
            }
            listNext(id);
            return id;
        });
    }

    private synchronized Optional<String> unlisted() {
        return unlisted;
    }

    private synchronized void listNext(String id) {
        unlisted = Optional.of(id);
    }

    private void opened(Incarnation incarnation, CompletableFuture<Incarnation> answer) {
        Optional<DecisionLogException> failure = Optional.empty();
        synchronized (this) {
            opening = Optional.empty();
            unlisted = Optional.empty();
            try {
                if (closed) {
                    throw isClosed();
                }
                startHeart();
                present.incarnation = Optional.of(incarnation);
            } catch (RejectedExecutionException e) {
                failure = Optional.of(new DecisionLogException("The timer of the decision log is shut down", e));
            } catch (DecisionLogException e) {
                failure = Optional.of(e);
            }
        }
        if (failure.isPresent()) {
            registers.run(incarnation.id(), RegisterUpdates.fence()); // of no use to anybody
            answer.completeExceptionally(failure.get());
        } else {
            answer.complete(incarnation);
        }
    }

    private void startHeart() {
        if (heart.isEmpty()) {
            long pause = lease.toNanos() / BEATS_PER_LEASE;
            heart = Optional.of(runtime.timer().scheduleWithFixedDelay(this::beat, pause, pause, TimeUnit.NANOSECONDS));
        }
    }

    private void notOpened(Throwable failure, CompletableFuture<Incarnation> answer) {
        synchronized (this) {
            opening = Optional.empty();
        }
        answer.completeExceptionally(failure);
    }

    private void beat() {
        Optional<Incarnation> own = present.incarnation;
        if (own.isEmpty() || !beating.compareAndSet(false, true)) {
            return;
        }
        String id = own.get().id();
        registers.run(id, RegisterUpdates.beat()).whenComplete((alive, failure) -> {
            beating.set(false);
            if (failure != null) {
                heartbeat.failed(Printable.of(failure));
            } else if (alive) {
                heartbeat.succeeded();
            } else {
                end(id);
            }
        });
    }

    private static DecisionLogException isClosed() {
        return new DecisionLogException("The decision log is closed");
    }
}
