package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.IdempotencyProblem;
import io.distlock.txn.tcc.codec.ReplayCodec;
import org.jspecify.annotations.Nullable;

/** Converts the results of one method, and reports each part that a replay would lose. Thread-safe. */
final class StoredResults {

    private final String name;
    private final ReplayCodec codec;
    private final Problems problems;

    StoredResults(String name, ReplayCodec codec, Problems problems) {
        this.name = name;
        this.codec = codec;
        this.problems = problems;
    }

    String write(@Nullable Object result) {
        return codec.encode(
                result,
                part -> problems.report(IdempotencyProblem.RESULT_CHANGED, name, part),
                part -> problems.report(IdempotencyProblem.RESULT_INCOMPLETE, name, part));
    }

    @Nullable
    Object read(String stored) {
        return codec.decode(stored, part -> problems.report(IdempotencyProblem.FIELD_REMOVED, name, part));
    }
}
