package io.distlock.txn.history;

import io.distlock.txn.history.RecentOutcome.LaterCommit;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The latest outcomes. Doubtful ones have their own capacity, so that many rollbacks do not displace them. Thread-safe: guarded by itself,
 * except that a commit looks up its key without the monitor.
 */
final class RecentOutcomes {

    static final int CAPACITY = 1000;

    private record Entry(long number, RecentOutcome outcome) {}

    /** Includes the name, because cancelling an order is no retry of placing it. */
    private record Key(String name, String businessKey) {}

    private final Deque<Entry> rollbacks = new ArrayDeque<>();
    private final Deque<Entry> doubtful = new ArrayDeque<>();

    /** The numbers of the listed rollbacks whose key has not committed since. */
    private final Map<Key, Set<Long>> uncommitted = new ConcurrentHashMap<>();

    /** By the number of a listed rollback. */
    private final Map<Long, LaterCommit> laterCommits = new HashMap<>();

    private long added;

    synchronized void add(RecentOutcome outcome) {
        append(outcome.kind().isDoubtful() ? doubtful : rollbacks, outcome);
    }

    /** Replaces the earlier outcome of a transaction. A heuristic outcome is only replaced by one of the same handler or participant. */
    synchronized void replace(RecentOutcome outcome) {
        Predicate<Entry> isEarlier = entry -> entry.outcome().id().equals(outcome.id())
                && entry.outcome().name().equals(outcome.name())
                && (entry.outcome().kind() != RecentOutcome.Kind.MIXED
                        || entry.outcome()
                                .failure()
                                .handler()
                                .equals(outcome.failure().handler()));
        Stream.concat(rollbacks.stream(), doubtful.stream()).filter(isEarlier).forEach(this::forget);
        rollbacks.removeIf(isEarlier);
        doubtful.removeIf(isEarlier);
        append(doubtful, outcome);
    }

    /** Adds a commit to the listed rollbacks of its key that have none yet, and returns whether there were any. */
    boolean committed(String name, String businessKey, LaterCommit commit) {
        Key key = new Key(name, businessKey);
        if (!uncommitted.containsKey(key)) {
            return false;
        }
        synchronized (this) {
            Set<Long> numbers = uncommitted.remove(key);
            if (numbers == null) {
                return false;
            }
            numbers.forEach(number -> laterCommits.put(number, commit));
            return true;
        }
    }

    synchronized List<RecentOutcome> newestFirst() {
        return Stream.concat(rollbacks.stream(), doubtful.stream())
                .sorted(Comparator.comparingLong(Entry::number).reversed())
                .map(entry -> Optional.ofNullable(laterCommits.get(entry.number()))
                        .map(entry.outcome()::with)
                        .orElse(entry.outcome()))
                .toList();
    }

    private void append(Deque<Entry> entries, RecentOutcome outcome) {
        if (entries.size() == CAPACITY) {
            forget(entries.removeFirst());
        }
        entries.addLast(new Entry(++added, outcome));
        keyOfRollback(outcome)
                .ifPresent(key ->
                        uncommitted.computeIfAbsent(key, any -> new HashSet<>()).add(added));
    }

    private void forget(Entry entry) {
        laterCommits.remove(entry.number());
        keyOfRollback(entry.outcome()).ifPresent(key -> {
            Set<Long> numbers = uncommitted.get(key);
            if (numbers != null && numbers.remove(entry.number()) && numbers.isEmpty()) {
                uncommitted.remove(key);
            }
        });
    }

    private static Optional<Key> keyOfRollback(RecentOutcome outcome) {
        return outcome.businessKey()
                .filter(any -> !outcome.kind().isDoubtful())
                .map(businessKey -> new Key(outcome.name(), businessKey));
    }
}
