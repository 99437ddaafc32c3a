package io.distlock.txn.tcc.codec;

import io.distlock.txn.BranchId;
import java.util.Collections;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Records the result of a try for its confirm and cancel, as a trailing field of the recorded arguments. Thread-safe. */
public final class ResultCodec {

    private static final String FIELD = "result";

    private final ArgumentCodec codec;

    /** @param codec for one value of the result's type */
    public ResultCodec(ArgumentCodec codec) {
        this.codec = codec;
    }

    /** Returns the recorded arguments with the result, or throws {@link IllegalArgumentException} if it cannot be recorded. */
    public String addTo(String arguments, @Nullable Object result) {
        return result == null
                ? arguments
                : ArgumentRecord.extend(arguments, FIELD, codec.encode(Collections.singletonList(result)));
    }

    public Optional<Object> readFrom(BranchId branch, String arguments) {
        return ArgumentRecord.field(arguments, FIELD)
                .map(text -> codec.decodeFor(branch, text).get(0));
    }
}
