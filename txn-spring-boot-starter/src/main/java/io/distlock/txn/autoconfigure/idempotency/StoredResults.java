package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.spring.settings.StrictMode;
import io.distlock.txn.tcc.codec.ReplayCodec;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

/** Converts the results of one method, and reports each part that a replay would lose. Thread-safe. */
final class StoredResults {

    private static final Log logger = LogFactory.getLog(StoredResults.class);

    private final String name;
    private final ReplayCodec codec;
    private final StrictMode strict;

    /** The first call has committed by the time of a replay, so there is nothing to reject. */
    private final StrictMode lenient = new StrictMode(false);

    StoredResults(String name, ReplayCodec codec, StrictMode strict) {
        this.name = name;
        this.codec = codec;
        this.strict = strict;
    }

    String write(@Nullable Object result) {
        return codec.encode(
                result,
                part -> strict.report(
                        logger,
                        "A repeated call of '%s' gets another result, because %s is lost or changed in JSON."
                                .formatted(name, part),
                        "Declare its exact type, and remove Jackson annotations that shorten, mask or ignore it. Apply those to a response"
                                + " class that the caller creates."));
    }

    @Nullable
    Object read(String stored) {
        return codec.decode(
                stored,
                part -> lenient.report(
                        logger,
                        "A repeated call of '%s' gets an incomplete result, because its class no longer reads %s."
                                .formatted(name, part),
                        "If the field was renamed, add @JsonAlias. Otherwise, let Jackson deserialize it."));
    }
}
