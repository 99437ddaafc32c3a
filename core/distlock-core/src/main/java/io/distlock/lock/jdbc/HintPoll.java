package io.distlock.lock.jdbc;

import io.distlock.lock.LockKey;
import io.distlock.lock.rules.Hint;
import io.distlock.lock.rules.LockSlot;
import io.distlock.lock.spi.LockStoreListener;
import io.distlock.lock.spi.Owner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks, for all locks that a process waits for or has, what it should be told. A look is one short query of a bounded number of rows;
 * those who are next are looked for most often. Nobody looks for who neither waits nor has a lock for longer than a second. Thread-safe.
 */
final class HintPoll {

    private static final Logger log = LoggerFactory.getLogger(HintPoll.class);

    private static final int LOCKS_MAX = 256;
    private static final Duration HOLDER_INTERVAL = Duration.ofSeconds(1);
    private static final Duration INTERVAL_MIN = Duration.ofMillis(1);
    private static final Duration HANDOFF_MIN = Duration.ofMillis(5); // two durable writes, and some work
    private static final Duration HEAD_INTERVAL = Duration.ofMillis(50);
    private static final Duration WAITER_INTERVAL_MAX = Duration.ofMillis(400); // an offer lasts for a second

    /** What somebody has to do with a lock. */
    private record Place(LockKey key, Owner owner) {}

    /**
     * When to look for it again, and when to forget it.
     *
     * @param waits false of a holder
     */
    private record Interest(boolean waits, long sinceNanos, long lookNanos, long endNanos) {}

    private final StepRunner steps;
    private final RowRules rules;
    private final Optional<Notifications> notifications;
    private final Map<String, LockStoreListener> listeners = new ConcurrentHashMap<>();
    private final Map<Place, Interest> interests = new HashMap<>(); // this and what follows is guarded by this
    private boolean planned;
    private long plannedNanos;

    HintPoll(StepRunner steps, RowRules rules, Connections connections) {
        this.steps = steps;
        this.rules = rules;
        this.notifications = PostgresDriver.isPresent()
                ? Optional.of(new Notifications(connections, steps, listeners.keySet(), this::tellHere))
                : Optional.empty();
    }

    void listen(String process, LockStoreListener listener) {
        listeners.put(process, listener);
    }

    /** Somebody stands in the queue, and asks again after this time. */
    void waits(LockKey key, Owner owner, Duration askingAgain) {
        put(key, owner, true, askingAgain.multipliedBy(2).plus(rules.offer()));
        if (listeners.containsKey(owner.process())) {
            postgres().ifPresent(Notifications::want);
        }
    }

    private Optional<Notifications> postgres() {
        return notifications.filter(there -> steps.areOn(PostgresDriver.PLATFORM));
    }

    void holds(LockKey key, Owner owner, Duration lease) {
        put(key, owner, false, lease);
    }

    /** Present while listening for notifications keeps failing. */
    Optional<String> warning() {
        return notifications.flatMap(Notifications::warning);
    }

    void close() {
        notifications.ifPresent(Notifications::close);
    }

    synchronized void forget(LockKey key, Owner owner) {
        interests.remove(new Place(key, owner));
    }

    /** What steps of this process have found to tell, also to others; where that does not arrive, these look for it themselves. */
    void tell(List<Rows.GivenHint> hints) {
        tellHere(hints);
        List<Rows.GivenHint> others = hints.stream()
                .filter(given -> !listeners.containsKey(given.owner().process()))
                .toList();
        if (!others.isEmpty()) {
            postgres().ifPresent(there -> there.send(others));
        }
    }

    private void tellHere(List<Rows.GivenHint> hints) {
        for (Rows.GivenHint given : hints) {
            LockStoreListener listener = listeners.get(given.owner().process());
            if (listener != null) {
                tell(listener, given);
            }
        }
    }

    /** A holder that does not take the end of its grant is told again. */
    private void tell(LockStoreListener listener, Rows.GivenHint given) {
        try {
            given.hint().tell(listener, given.key(), given.owner());
            if (given.hint() == Hint.REVOKED) {
                forget(given.key(), given.owner());
            }
        } catch (RuntimeException e) {
            log.error("Wake-up listener of process {} failed", given.owner().process(), e);
        }
    }

    private synchronized void put(LockKey key, Owner owner, boolean waits, Duration time) {
        if (!listeners.containsKey(owner.process())) {
            return;
        }
        long now = System.nanoTime();
        Place place = new Place(key, owner);
        Interest before = interests.get(place);
        long since = now;
        long look = now + (waits ? waiterInterval(0, 0) : HOLDER_INTERVAL).toNanos();
        if (before != null && before.waits() == waits) {
            since = before.sinceNanos();
            look = before.lookNanos();
        }
        interests.put(place, new Interest(waits, since, look, now + time.toNanos()));
        plan(look, now);
    }

    private void plan(long atNanos, long now) {
        if (planned && plannedNanos - atNanos <= 0) {
            return;
        }
        planned = true;
        plannedNanos = atNanos;
        steps.runLater(() -> look(atNanos), Duration.ofNanos(Math.max(0, atNanos - now)));
    }

    private void look(long atNanos) {
        List<Place> due;
        synchronized (this) {
            if (!planned || plannedNanos != atNanos) {
                return; // an earlier look has taken its place
            }
            planned = false;
            due = takeDue(System.nanoTime());
        }
        if (due.isEmpty()) {
            planNext();
            return;
        }
        List<String> ids = due.stream()
                .map(place -> rules.keySpace().lock(place.key()))
                .distinct()
                .toList();
        steps.run(new QueryStep<>("poll for lock changes", (table, session) -> news(due, table.read(session, ids))))
                .whenComplete((news, failure) -> {
                    if (failure == null) {
                        tellHere(news);
                    }
                    planNext();
                });
    }

    /** Those whose time has come, waiting ones first. */
    private List<Place> takeDue(long now) {
        interests.values().removeIf(interest -> interest.endNanos() - now <= 0);
        List<Place> due = interests.entrySet().stream()
                .filter(entry -> entry.getValue().lookNanos() - now <= 0)
                .sorted(Comparator.comparing(entry -> !entry.getValue().waits()))
                .limit(LOCKS_MAX)
                .map(Map.Entry::getKey)
                .toList();
        due.forEach(place -> lookAgain(place, 0, now));
        return due;
    }

    private synchronized void lookAgain(Place place, int waitersAhead, long now) {
        interests.computeIfPresent(place, (same, interest) -> {
            Duration interval =
                    interest.waits() ? waiterInterval(now - interest.sinceNanos(), waitersAhead) : HOLDER_INTERVAL;
            return new Interest(interest.waits(), interest.sinceNanos(), now + interval.toNanos(), interest.endNanos());
        });
    }

    /** Without notifications the interval grows with the wait, so that a lock with short holds is not idle between them. */
    private Duration waiterInterval(long waitedNanos, int waitersAhead) {
        if (notifications.filter(Notifications::arrive).isPresent()) {
            return WAITER_INTERVAL_MAX;
        }
        long head = Math.min(Math.max(waitedNanos / 16, INTERVAL_MIN.toNanos()), HEAD_INTERVAL.toNanos());
        return Duration.ofNanos(
                Math.min(head + waitersAhead * Math.max(head, HANDOFF_MIN.toNanos()), WAITER_INTERVAL_MAX.toNanos()));
    }

    /** Polls no more often than the newest waiter needs, however many locks there are. */
    private synchronized void planNext() {
        long now = System.nanoTime();
        long least = interests.values().stream()
                .filter(Interest::waits)
                .mapToLong(interest ->
                        Math.min(waiterInterval(now - interest.sinceNanos(), 0).toNanos(), HEAD_INTERVAL.toNanos()))
                .min()
                .orElse(HOLDER_INTERVAL.toNanos());
        interests.values().stream()
                .mapToLong(interest -> interest.lookNanos() - now)
                .min()
                .ifPresent(left -> plan(now + Math.max(left, least), now));
    }

    private List<Rows.GivenHint> news(List<Place> places, Rows rows) {
        long now = System.nanoTime();
        List<Rows.GivenHint> news = new ArrayList<>();
        for (Place place : places) {
            LockRow row = rows.row(rules.keySpace().lock(place.key()));
            LockSlot slot;
            try {
                slot = rules.look(row, rows.now());
            } catch (IllegalStateException e) {
                continue; // operations on this lock report its malformed row
            }
            Owner owner = place.owner();
            if (slot.isOfferedTo(owner, rows.now())) {
                news.add(new Rows.GivenHint(row.id(), Hint.OFFERED, place.key(), owner));
            } else if (slot.queue().containsKey(owner)) {
                int others = List.copyOf(slot.queue().keySet()).indexOf(owner);
                lookAgain(place, others, now);
            } else if (row.hasEvicted(owner)) {
                news.add(new Rows.GivenHint(row.id(), Hint.REVOKED, place.key(), owner));
            } else if (!slot.queue().isEmpty() && hasLiveWaiter(place.key(), slot, rows.now())) {
                news.add(new Rows.GivenHint(row.id(), Hint.CONTENDED, place.key(), owner));
            }
        }
        return news;
    }

    /** Also removes dead waiters from the head of the queue, in a separate step because the row may be blocked. */
    private boolean hasLiveWaiter(LockKey key, LockSlot slot, long now) {
        int waiters = slot.queue().size();
        boolean found = slot.head(now).isPresent();
        if (slot.queue().size() < waiters) {
            steps.run(new RowStep<>(
                    "removal of dead waiters of lock " + key,
                    List.of(rules.keySpace().lock(key)),
                    rows -> rules.lock(rows, key, (same, current, time) -> current.head(time))));
        }
        return found;
    }
}
