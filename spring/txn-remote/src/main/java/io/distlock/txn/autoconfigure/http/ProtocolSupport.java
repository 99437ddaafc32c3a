package io.distlock.txn.autoconfigure.http;

import io.distlock.concurrent.Waits;
import io.distlock.txn.autoconfigure.http.ProtocolProbe.Result;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/**
 * Tracks whether one service runs distlock. One that does not would commit a call whose transaction then rolls back. Votes prove that it
 * does, so a busy service is never probed.
 *
 * <p>Thread-safe: guarded by itself. At most one probe runs at a time, on the executor and without the lock.
 */
final class ProtocolSupport {

    private static final Duration PRESENCE_VALID = Duration.ofSeconds(10);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
    private static final Duration TRIAL_INTERVAL = Duration.ofSeconds(30);

    /** See {@link ProtocolProbe#run}. */
    @FunctionalInterface
    interface Probe {
        Result run(String path, boolean everyInstance);
    }

    private final Probe probe;
    private final boolean probesFirst;
    private final Executor executor;
    private final LongSupplier nanoTime;

    private CompletableFuture<?> running = CompletableFuture.completedFuture(true);
    private long startedNanos;
    private long validUntilNanos;
    private Result last = Result.PRESENT;
    private boolean missing;

    /** A call has succeeded without a vote, and no probe has found distlock since. */
    private boolean suspected;

    /** The service votes although probes fail, so they do not take the route of the calls. */
    private boolean probesBlocked;

    private boolean hasVoted;
    private boolean hasAnsweredProbe;

    /** A call was admitted although the service seems to be missing, and has not ended yet. */
    private boolean onTrial;

    private long nextTrialNanos;

    /** @param probesFirst whether a probe alone can reject calls, before one has succeeded without a vote */
    ProtocolSupport(Probe probe, boolean probesFirst, Executor executor, LongSupplier nanoTime) {
        this.probe = probe;
        this.probesFirst = probesFirst;
        this.executor = executor;
        this.nanoTime = nanoTime;
        this.validUntilNanos = nanoTime.getAsLong();
    }

    /**
     * Whether the service is known not to run distlock. Waits for a probe if that knowledge is outdated.
     *
     * @param patience counts from the start of the probe; after it, the earlier knowledge applies
     */
    boolean isMissing(String path, Duration patience) {
        awaitProbe(path, patience);
        synchronized (this) {
            return missing && !admitsTrial();
        }
    }

    /** Without an earlier probe, a service that was replaced looks like one whose gateway blocks probes. Only a call tells them apart. */
    private boolean admitsTrial() {
        long now = nanoTime.getAsLong();
        if (probesFirst || !hasVoted || hasAnsweredProbe || now - nextTrialNanos < 0) {
            return false;
        }
        nextTrialNanos = now + TRIAL_INTERVAL.toNanos();
        onTrial = true;
        return true;
    }

    synchronized void voted() {
        hasVoted = true;
        if (onTrial) {
            onTrial = false;
            missing = false;
            suspected = false;
        }
        if (missing) {
            return; // an earlier call, or one of several instances
        }
        boolean blocked = last != Result.PRESENT && last != Result.MIXED;
        // After a change, one more probe shows whether the service has only just started.
        if (!suspected && blocked == probesBlocked) {
            validUntilNanos = nanoTime.getAsLong() + PRESENCE_VALID.toNanos();
        }
        probesBlocked = blocked;
    }

    /** A call has ended without a vote, so the service may have been replaced. */
    synchronized void didNotVote(boolean succeeded) {
        suspected |= succeeded;
        onTrial = false;
        validUntilNanos = nanoTime.getAsLong();
        nextTrialNanos = validUntilNanos + TRIAL_INTERVAL.toNanos();
    }

    private void awaitProbe(String path, Duration patience) {
        CompletableFuture<?> awaited;
        long waitNanos;
        synchronized (this) {
            long now = nanoTime.getAsLong();
            if (now - validUntilNanos < 0 || !(probesFirst || suspected)) {
                return;
            }
            if (running.isDone()) {
                boolean everyInstance = suspected || missing;
                startedNanos = now;
                running = CompletableFuture.runAsync(
                        () -> probed(probe.run(path, everyInstance), everyInstance), executor);
            }
            awaited = running;
            waitNanos = probesBlocked ? 0 : patience.toNanos() - (now - startedNanos);
        }
        try {
            Waits.get(awaited, Duration.ofNanos(waitNanos));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // A slow or failed probe proves nothing.
        }
    }

    private synchronized void probed(Result result, boolean everyInstance) {
        if (result == Result.PRESENT && suspected && !everyInstance) {
            return; // outdated
        }
        boolean returned = last == Result.UNREACHABLE && result != Result.UNREACHABLE;
        probesBlocked &= !returned && result != Result.PRESENT && result != Result.MIXED;
        last = result;
        hasAnsweredProbe |= result == Result.PRESENT || result == Result.MIXED;
        suspected &= result != Result.PRESENT && !probesBlocked;
        missing = switch (result) {
            case PRESENT -> false;
            case ABSENT -> !probesBlocked;
            case MIXED -> missing || suspected;
            case DENIED -> suspected; // a gateway may always deny probes, so only a call can show a change
            case UNREACHABLE -> missing;
        };
        // A service that is down can return in any version.
        if (missing || result != Result.UNREACHABLE) {
            validUntilNanos =
                    nanoTime.getAsLong() + (result == Result.PRESENT ? PRESENCE_VALID : RETRY_INTERVAL).toNanos();
        }
    }
}
