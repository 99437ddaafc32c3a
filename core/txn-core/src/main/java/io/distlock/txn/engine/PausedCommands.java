package io.distlock.txn.engine;

import io.distlock.concurrent.Stages;
import io.distlock.txn.spi.Decision;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Ends the pauses between the commits, or between the rollbacks, for one service as soon as it is back, because locks, callbacks and retries
 * wait for them. One command per interval is sent early, in turn. Once it gets a response that ends its pause, the others follow. Any other
 * failure of an early attempt is not reported and shortens no pause, because the last counted rollback releases the locks.
 *
 * <p>Thread-safe: guarded by itself, and no call is made under that lock.
 */
final class PausedCommands {

    static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final int BATCH_SIZE = 4;

    private final ScheduledExecutorService timer;
    private final Decision decision;
    private final Set<Command> paused = new LinkedHashSet<>();
    private boolean isRunning;

    PausedCommands(ScheduledExecutorService timer, Decision decision) {
        this.timer = timer;
        this.decision = decision;
    }

    /**
     * Returns the response to the attempt after the pause, or to an early one that has ended the pause.
     *
     * @param endsPause accepts the failures that end the pause, as a success does
     */
    synchronized CompletionStage<Void> sendAfter(
            Duration pause, Supplier<CompletionStage<Void>> call, Predicate<Throwable> endsPause) {
        Command command = new Command(call, endsPause);
        paused.add(command);
        schedule(pause, () -> sendCounted(command));
        if (!isRunning) {
            isRunning = true;
            schedule(INTERVAL, () -> sendEarly(1));
        }
        return command.response.thenCompose(response -> response);
    }

    /**
     * A commit waits for a running early attempt, because the second of two would find nothing to commit. A rollback is sent at once, but
     * its response waits, because the early attempt could otherwise meet the work of the next transaction.
     */
    private void sendCounted(Command command) {
        if (!endPause(command)) {
            return;
        }
        CompletionStage<Boolean> endedEarly = command.hasEndedEarly();
        if (decision == Decision.COMMIT) {
            var unused = endedEarly.thenAccept(
                    ended -> command.response.complete(ended ? command.early : command.call.get()));
        } else {
            CompletionStage<Void> counted = command.call.get();
            var unused = counted.exceptionally(failure -> null)
                    .thenAcceptBoth(
                            endedEarly, (done, ended) -> command.response.complete(ended ? command.early : counted));
        }
    }

    private void sendEarly(int count) {
        CompletableFuture<Void> unlocked = new CompletableFuture<>();
        List<Command> batch;
        synchronized (this) {
            batch = paused.stream().limit(count).toList();
            isRunning = !batch.isEmpty();
            if (!isRunning) {
                return;
            }
            for (Command command : batch) {
                paused.remove(command);
                paused.add(command); // one that always fails must not hide that the service is back
                command.early = unlocked.thenCompose(now -> command.call.get());
            }
        }
        unlocked.complete(null);
        var unused = batch.stream()
                .map(this::reportIfEnded)
                .reduce((one, other) -> one.thenCombine(other, Boolean::logicalOr))
                .orElseThrow()
                .thenAccept(isBack ->
                        schedule(isBack ? Duration.ZERO : INTERVAL, () -> sendEarly(isBack ? BATCH_SIZE : 1)));
    }

    private CompletionStage<Boolean> reportIfEnded(Command command) {
        return command.hasEndedEarly().thenApply(ended -> {
            if (ended && endPause(command)) {
                command.response.complete(command.early);
            }
            return ended;
        });
    }

    private synchronized boolean endPause(Command command) {
        return paused.remove(command);
    }

    private void schedule(Duration delay, Runnable task) {
        RemainingRollbacks.schedule(timer, task, delay);
    }

    private static final class Command {

        private final Supplier<CompletionStage<Void>> call;
        private final Predicate<Throwable> endsPause;
        private final CompletableFuture<CompletionStage<Void>> response = new CompletableFuture<>();
        private volatile CompletionStage<Void> early =
                CompletableFuture.failedFuture(new IllegalStateException("Not sent"));

        private Command(Supplier<CompletionStage<Void>> call, Predicate<Throwable> endsPause) {
            this.call = call;
            this.endsPause = endsPause;
        }

        private CompletionStage<Boolean> hasEndedEarly() {
            return early.handle((done, failure) -> failure == null || endsPause.test(Stages.cause(failure)));
        }
    }
}
