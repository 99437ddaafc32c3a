package io.distlock.txn.history;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The latest outcomes. Doubtful ones have their own capacity, so that many rollbacks do not displace them. Thread-safe: guarded by itself. */
final class RecentOutcomes {

    static final int CAPACITY = 1000;

    private record Entry(long number, RecentOutcome outcome) {}

    private final Deque<Entry> rollbacks = new ArrayDeque<>();
    private final Deque<Entry> doubtful = new ArrayDeque<>();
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
        rollbacks.removeIf(isEarlier);
        doubtful.removeIf(isEarlier);
        append(doubtful, outcome);
    }

    synchronized List<RecentOutcome> newestFirst() {
        return Stream.concat(rollbacks.stream(), doubtful.stream())
                .sorted(Comparator.comparingLong(Entry::number).reversed())
                .map(Entry::outcome)
                .toList();
    }

    private void append(Deque<Entry> entries, RecentOutcome outcome) {
        if (entries.size() == CAPACITY) {
            entries.removeFirst();
        }
        entries.addLast(new Entry(++added, outcome));
    }
}
