package io.distlock.lock.engine;

import io.distlock.concurrent.Stages;
import io.distlock.lock.LockKey;
import io.distlock.lock.ReleaseOutcome;
import io.distlock.lock.spi.LockStore;
import io.distlock.lock.spi.Owner;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Releases locks that this process no longer holds or waits for. A release is retried until the store confirms it or the lease has expired.
 * A request without a response can still arrive after that confirmation, so its release is also repeated afterwards: frequently for a
 * minute, and then at doubling intervals.
 *
 * <p>A key stays blocked after an outage until its release is retried. The first releases of an outage are therefore retried at least once
 * a second, since only their requests can have reached the store. The rest back off further. Their retries, and all repeats, take turns
 * while many releases are in flight: each failed call adds a dozen, which would otherwise keep an overloaded store from ever recovering.
 *
 * <p>Thread-safe. The monitor guards the maps and timers, and is not held while the store is called.
 */
final class BackgroundReleases {

    private static final Logger logger = LoggerFactory.getLogger(BackgroundReleases.class);
    private static final String QUORUM = "quorum";
    private static final int PENDING_MAX = 10_000;
    private static final int URGENT_MAX = 1000;
    private static final int IN_FLIGHT_MAX = 128;
    private static final int REPEATS_PER_KEY_MAX = 32;
    private static final long POSTPONE_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long FIRST_DELAY_NANOS = Duration.ofMillis(100).toNanos();
    private static final long URGENT_DELAY_MAX_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long DELAY_MAX_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long FADE_AFTER_NANOS = Duration.ofMinutes(1).toNanos();

    private final LockStore store;
    private final LeaseRules rules;
    private final LongSupplier clock;
    private final ScheduledExecutorService timer;
    private final AtomicBoolean warnedOfBacklog = new AtomicBoolean();

    /** Releases of grants and queue entries. Each backlog has its own limit, so that the other two cannot displace these. */
    private final Map<Owner, Task> known = new HashMap<>();

    /** Releases after acquisitions without a response. An outage adds one for every failed call. */
    private final Map<Owner, Task> possible = new HashMap<>();

    /** Releases that only guard against a delayed request, oldest first. */
    private final Map<Owner, Task> confirmed = new LinkedHashMap<>();

    /** Releases that wait for their turn, in order, each with the delay that follows its attempt. */
    private final Map<Task, Long> due = new LinkedHashMap<>();

    private final Map<LockKey, Integer> inFlight = new HashMap<>();
    private int inFlightTotal;

    BackgroundReleases(LockStore store, LeaseRules rules, LongSupplier clock, ScheduledExecutorService timer) {
        this.store = store;
        this.rules = rules;
        this.clock = clock;
        this.timer = timer;
    }

    /** Releases now, and again until the store has answered or {@code untilNanos} is over. */
    void repeatUntilConfirmed(LockKey key, Owner owner, long untilNanos) {
        start(new Task(key, owner, 0, untilNanos, false), known);
    }

    /**
     * Goes on with a release that was sent before; the lock is kept until {@code keepUntilNanos}.
     *
     * @param throughout whether to repeat it whatever the store answers
     */
    void continueAfter(LockKey key, Owner owner, long keepUntilNanos, long untilNanos, boolean throughout) {
        Task task = new Task(key, owner, keepUntilNanos, untilNanos, throughout);
        if (enter(task, known)) {
            again(task, FIRST_DELAY_NANOS, 2 * FIRST_DELAY_NANOS);
        }
    }

    /** Releases now, and again until {@code untilNanos} is over, whatever the store answers. */
    void repeatUntil(LockKey key, Owner owner, long untilNanos) {
        start(new Task(key, owner, 0, untilNanos, true), known);
    }

    /** Like {@link #repeatUntil}, for an acquisition that may never have reached the store. */
    void undoUnanswered(LockKey key, Owner owner, long untilNanos) {
        start(new Task(key, owner, 0, untilNanos, true), possible);
    }

    /** The store has passed a lock on to this owner: what nobody here wants any more is released now, not with the next repetition. */
    void onPassedOn(Owner owner) {
        Task task = find(owner);
        if (task != null) {
            release(task);
        }
    }

    /** How many releases go on. */
    synchronized int pending() {
        return known.size() + possible.size() + confirmed.size();
    }

    private void start(Task task, Map<Owner, Task> backlog) {
        if (enter(task, backlog)) {
            attempt(task, FIRST_DELAY_NANOS);
        } else {
            release(task); // only the retries are dropped: a ZooKeeper node has no lease that would end it
        }
    }

    /** Registers a task, which replaces an earlier one of the same owner. */
    private boolean enter(Task task, Map<Owner, Task> backlog) {
        synchronized (this) {
            if (backlog.size() < PENDING_MAX || backlog.containsKey(task.owner)) {
                Task earlier = find(task.owner);
                if (earlier != null) {
                    remove(earlier);
                }
                task.urgent = backlog.size() < URGENT_MAX;
                backlog.put(task.owner, task);
                return true;
            }
        }
        if (warnedOfBacklog.compareAndSet(false, true)) {
            logger.warn(
                    "{} lock releases are pending, so further releases are not retried and their locks may stay held until"
                            + " the lease expires. Check the availability of store '{}'",
                    PENDING_MAX,
                    store.name());
        }
        return false;
    }

    private synchronized @Nullable Task find(Owner owner) {
        return known.getOrDefault(owner, possible.getOrDefault(owner, confirmed.get(owner)));
    }

    private synchronized boolean remove(Task task) {
        if (task.next != null) {
            task.next.cancel(false);
        }
        due.remove(task);
        return known.remove(task.owner, task)
                || possible.remove(task.owner, task)
                || confirmed.remove(task.owner, task);
    }

    /**
     * A quorum serves one request per key at a time, so unlimited repeats would make real requests time out. On a store that serves them
     * concurrently, a limit would delay the release of an orphaned lock.
     */
    private void repeat(Task task, long nextDelayNanos) {
        if (!QUORUM.equals(store.name()) || !mustYield(task)) {
            attemptInTurn(task, nextDelayNanos);
        } else if (clock.getAsLong() < task.untilNanos) {
            again(task, POSTPONE_NANOS, nextDelayNanos);
        } else {
            remove(task);
        }
    }

    private synchronized boolean mustYield(Task task) {
        return !known.containsKey(task.owner) && inFlight.getOrDefault(task.key, 0) >= REPEATS_PER_KEY_MAX;
    }

    private synchronized void countInFlight(LockKey key, int change) {
        inFlight.merge(key, change, Integer::sum);
        inFlight.remove(key, 0);
        inFlightTotal += change;
        if (change < 0 && !due.isEmpty()) {
            try {
                timer.execute(this::attemptDue);
            } catch (RejectedExecutionException e) {
                List.copyOf(due.keySet()).forEach(this::remove); // the engine has been closed
            }
        }
    }

    private void attemptInTurn(Task task, long nextDelayNanos) {
        synchronized (this) {
            boolean hasPriority =
                    known.containsKey(task.owner) || (task.urgent && task.confirmedNanos == LeaseRules.NEVER);
            if (!hasPriority && inFlightTotal >= IN_FLIGHT_MAX) {
                due.put(task, nextDelayNanos);
                return;
            }
        }
        attempt(task, nextDelayNanos);
    }

    private void attemptDue() {
        for (Map.Entry<Task, Long> next = takeDue(); next != null; next = takeDue()) {
            repeat(next.getKey(), next.getValue());
        }
    }

    private synchronized Map.@Nullable Entry<Task, Long> takeDue() {
        if (due.isEmpty() || inFlightTotal >= IN_FLIGHT_MAX) {
            return null;
        }
        Task first = due.keySet().iterator().next();
        return Map.entry(first, due.remove(first));
    }

    private void attempt(Task task, long nextDelayNanos) {
        if (find(task.owner) != task) {
            return; // replaced
        }
        countInFlight(task.key, 1);
        release(task).whenComplete((outcome, failure) -> {
            countInFlight(task.key, -1);
            long now = clock.getAsLong();
            long left = task.untilNanos - now;
            if (left <= 0 || (failure == null && (!task.throughout || rules.answerEndsCleanUp()))) {
                remove(task);
                return;
            }
            long backoffNanos = nextDelayNanos;
            if (task.urgent && task.confirmedNanos == LeaseRules.NEVER) {
                // A server that resumes may run a delayed request just after the release, so the backoff then starts
                // again.
                backoffNanos = failure == null ? FIRST_DELAY_NANOS : Math.min(backoffNanos, URGENT_DELAY_MAX_NANOS);
            }
            if (failure == null) {
                confirm(task, now);
            }
            long confirmedForNanos = now - task.confirmedNanos;
            long delayNanos = confirmedForNanos < FADE_AFTER_NANOS ? backoffNanos : confirmedForNanos;
            // the last attempt is made when the time is over
            again(task, Math.min(delayNanos, left), Math.min(2 * backoffNanos, DELAY_MAX_NANOS));
        });
    }

    /** Records the first confirmation. A full backlog drops the task whose delayed request is least likely to arrive. */
    private synchronized void confirm(Task task, long now) {
        if (!confirmed.containsKey(task.owner) && remove(task)) {
            task.confirmedNanos = now;
            confirmed.put(task.owner, task);
            if (confirmed.size() > PENDING_MAX) {
                remove(confirmed.values().iterator().next());
            }
        }
    }

    private CompletionStage<ReleaseOutcome> release(Task task) {
        Duration keepFor = Duration.ofNanos(Math.max(0, task.keepUntilNanos - clock.getAsLong()));
        return Stages.start(() -> store.release(task.key, task.owner, keepFor));
    }

    private synchronized void again(Task task, long delayNanos, long nextDelayNanos) {
        if (find(task.owner) != task) {
            return;
        }
        try {
            task.next = timer.schedule(() -> repeat(task, nextDelayNanos), delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            // the engine has been closed: the lease frees the lock
            remove(task);
        }
    }

    private static final class Task {
        private final LockKey key;
        private final Owner owner;
        private final long keepUntilNanos;
        private final long untilNanos;
        private final boolean throughout;
        private volatile boolean urgent;
        private volatile long confirmedNanos = LeaseRules.NEVER;
        private @Nullable Future<?> next;

        Task(LockKey key, Owner owner, long keepUntilNanos, long untilNanos, boolean throughout) {
            this.key = key;
            this.owner = owner;
            this.keepUntilNanos = keepUntilNanos;
            this.untilNanos = untilNanos;
            this.throughout = throughout;
        }
    }
}
