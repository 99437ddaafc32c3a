package io.distlock.lock.jdbc;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Selects the next batch among unfinished steps. Steps on one row keep their order; a postponed step delays no step on another row.
 * Postponed and other steps take turns, and postponed steps run in rounds, so that none starves. Confined to the thread of {@link StepRunner}.
 */
final class StepQueue {

    static final int BATCH_MAX = 256;

    private final Set<Step<?>> steps = new LinkedHashSet<>();
    private boolean postponedFirst;

    /** A step that is postponed again after this time waits for the others that were due then. */
    private long roundNanos = System.nanoTime();

    void add(Step<?> step) {
        steps.add(step);
    }

    /** Steps on one row each, or one other step; empty if none can run now. They stay in the queue until they complete. */
    List<Step<?>> next(long nowNanos) {
        List<Step<?>> batch = selectInRound(postponedFirst, nowNanos);
        if (batch.isEmpty()) {
            return selectInRound(!postponedFirst, nowNanos);
        }
        postponedFirst = !postponedFirst;
        return batch;
    }

    /** The time until the next postponed step is due. */
    Optional<Duration> nextDelay(long nowNanos) {
        return steps.stream()
                .map(step -> step.delayNanos(nowNanos))
                .filter(nanos -> nanos > 0)
                .min(Comparator.naturalOrder())
                .map(Duration::ofNanos);
    }

    void drainTo(Consumer<Step<?>> consumer) {
        steps.forEach(consumer);
        steps.clear();
    }

    private List<Step<?>> selectInRound(boolean postponed, long nowNanos) {
        if (postponed && steps.stream().noneMatch(Step::isPostponed)) {
            return List.of();
        }
        List<Step<?>> batch = select(postponed, roundNanos);
        if (postponed && batch.isEmpty()) {
            roundNanos = nowNanos;
            return select(true, nowNanos);
        }
        return batch;
    }

    private List<Step<?>> select(boolean postponed, long nowNanos) {
        List<Step<?>> batch = new ArrayList<>();
        Set<String> rows = new HashSet<>();
        Skipped skipped = new Skipped();
        int rowsMax = BATCH_MAX;
        for (Iterator<Step<?>> all = steps.iterator(); all.hasNext() && batch.size() < BATCH_MAX; ) {
            Step<?> step = all.next();
            boolean isDue = step.isPostponed() == postponed && step.delayNanos(nowNanos) <= 0;
            if (step.isOver()) {
                all.remove();
            } else if (!(step instanceof RowStep<?> onRows)) {
                if (isDue && batch.isEmpty()) {
                    return List.of(step);
                }
            } else if (skipped.precede(onRows)) {
                skipped.add(onRows);
            } else if (!onRows.isSingle()) {
                if (isDue) {
                    return batch.isEmpty() ? List.of(step) : batch;
                }
                if (!step.isPostponed() && !Collections.disjoint(rows, onRows.ids())) {
                    return batch;
                }
                skipped.add(onRows);
            } else if (rows.containsAll(onRows.ids())
                    || (isDue && rows.size() < Math.min(rowsMax, onRows.batchRowsMax()))) {
                batch.add(step);
                rows.addAll(onRows.ids());
                rowsMax = Math.min(rowsMax, onRows.batchRowsMax());
            } else {
                skipped.add(onRows);
            }
        }
        return batch;
    }

    /** Earlier steps that are not in the batch. One on several rows holds back only its owners: just one of its rows may be blocked. */
    private static final class Skipped {

        private final Set<String> rows = new HashSet<>();
        private final Set<RowStep.Party> parties = new HashSet<>();

        void add(RowStep<?> step) {
            if (step.isSingle()) {
                rows.addAll(step.ids());
            } else {
                parties.addAll(step.parties());
            }
        }

        boolean precede(RowStep<?> step) {
            return !Collections.disjoint(rows, step.ids()) || !Collections.disjoint(parties, step.parties());
        }
    }
}
