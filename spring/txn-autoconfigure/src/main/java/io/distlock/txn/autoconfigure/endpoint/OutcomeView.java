package io.distlock.txn.autoconfigure.endpoint;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.distlock.txn.TransactionId;
import io.distlock.txn.history.RecentOutcome;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/** A {@link RecentOutcome} as the endpoint shows it. */
@JsonInclude(JsonInclude.Include.NON_NULL)
record OutcomeView(
        @Nullable String id,
        String name,
        @Nullable String businessKey,
        String outcome,
        Instant at,
        String cause,
        String service,
        String handler,
        @Nullable String traceId,
        @Nullable Commit laterCommit) {

    record Commit(String id, Instant at) {}

    static OutcomeView of(RecentOutcome recent) {
        return new OutcomeView(
                recent.id().map(TransactionId::toString).orElse(null),
                recent.name(),
                recent.businessKey().orElse(null),
                EnumNames.of(recent.kind()),
                recent.at().truncatedTo(ChronoUnit.MILLIS),
                recent.failure().cause(),
                recent.failure().service(),
                recent.failure().handler(),
                recent.traceId().orElse(null),
                recent.laterCommit()
                        .map(commit ->
                                new Commit(commit.id().toString(), commit.at().truncatedTo(ChronoUnit.MILLIS)))
                        .orElse(null));
    }
}
