package io.distlock.lock.jdbc;

import io.distlock.jdbc.SqlFailure;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One attempt at steps on rows: at most one read, and one all-or-nothing write. A rejected batch is retried in halves, until the rows that
 * are locked or contended are on their own. A step that is still overtaken then tries a {@link ClaimEdit}. Confined to the thread of {@link StepRunner}.
 */
final class RowBatch {

    /** A lock timeout after this time was a wait for a gap or table lock, not the immediate response to a locked row. */
    private static final Duration LONG_WAIT = Duration.ofMillis(900);

    private static final Duration YIELD = Duration.ofMillis(2);

    private final List<RowStep<?>> steps = new ArrayList<>();
    private final Set<String> ids = new HashSet<>();
    private final Consumer<List<Rows.GivenHint>> hints;

    RowBatch(List<Step<?>> batch, Consumer<List<Rows.GivenHint>> hints) {
        batch.forEach(step -> steps.add((RowStep<?>) step));
        steps.forEach(step -> ids.addAll(step.ids()));
        this.hints = hints;
    }

    /** Whether a statement certainly changed nothing, and a retry may succeed. */
    static boolean isRejection(SQLException failure) {
        SqlFailure kind = SqlFailure.of(failure);
        return kind == SqlFailure.CONFLICT || kind == SqlFailure.LOCK_TIMEOUT || kind == SqlFailure.DUPLICATE_KEY;
    }

    /** Returns the action that completes the steps that have taken effect. */
    Runnable run(LockTable table, Session session) throws SQLException {
        Optional<Rows> predicted = table.predict(ids)
                .filter(cached -> steps.size() == ids.size() && steps.stream().allMatch(step -> step.canUse(cached)));
        Rows rows = predicted.isPresent() ? predicted.get() : table.read(session, ids);
        if (steps.stream().allMatch(step -> step.yields(rows))) {
            return () -> steps.forEach(step -> step.postpone(YIELD));
        }
        RowStep<?> first = steps.get(0);
        boolean overtaken = ids.size() == 1 && first.isOvertaken(rows);
        if (overtaken) {
            steps.subList(1, steps.size()).clear(); // they stay in the queue
        }
        List<Runnable> completions =
                steps.stream().map(step -> step.applyTo(rows)).toList();
        Write write = rows.toWrite();
        if (predicted.isPresent() && write.changes().size() < ids.size()) {
            return () -> {}; // the write would not verify every prediction
        }
        Optional<ClaimEdit> edit = overtaken
                ? first.parties().stream().findFirst().flatMap(party -> ClaimEdit.of(write, party.owner()))
                : Optional.empty();
        long start = System.nanoTime();
        try {
            if (edit.isPresent() ? table.write(session, edit.get()) : table.write(session, write)) {
                return () -> {
                    completions.forEach(Runnable::run);
                    hints.accept(rows.hints());
                };
            }
        } catch (SQLException e) {
            if (!isRejection(e)) {
                steps.forEach(step -> step.doubt(e));
                throw e;
            }
            if (SqlFailure.of(e) == SqlFailure.LOCK_TIMEOUT && System.nanoTime() - start > LONG_WAIT.toNanos()) {
                isolateInserts(rows);
            }
        }
        if (predicted.isEmpty()) {
            split(rows);
        }
        return () -> {};
    }

    /** Only inserts wait for gap locks. Finding them by halving would repeat the wait, and delay renewals. */
    private void isolateInserts(Rows rows) {
        for (RowStep<?> step : steps) {
            if (step.ids().stream().anyMatch(id -> rows.row(id).isAbsent())) {
                step.isolate(rows, LONG_WAIT);
            }
        }
    }

    private void split(Rows rows) {
        if (steps.size() == 1 || ids.size() == 1) {
            steps.forEach(step -> step.isolate(rows, Duration.ZERO));
        } else {
            steps.forEach(step -> step.limitBatch((ids.size() + 1) / 2));
        }
    }
}
