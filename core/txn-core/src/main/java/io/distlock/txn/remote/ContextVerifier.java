package io.distlock.txn.remote;

import io.distlock.txn.TransactionId;
import io.distlock.txn.remote.Refusal.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;

/**
 * Checks the header of an incoming call: signature, age, audience, deadline, and that the call was not delivered before. Thread-safe;
 * remembers the calls that it has accepted.
 */
final class ContextVerifier {

    private static final Duration REMAINING_MAX = Duration.ofDays(1);

    private final RemoteRuntime runtime;
    private final RemoteOptions options;
    private final Freshness freshness;
    private final ReplayWindow seen;

    ContextVerifier(RemoteRuntime runtime, RemoteOptions options) {
        this.runtime = runtime;
        this.options = options;
        this.freshness = Freshness.of(options);
        this.seen = new ReplayWindow(freshness.window(), options.rememberedMax());
    }

    Verified<CallContext> verify(List<String> values) {
        return inspect(values).then(context -> switch (seen.add(
                context.nonce(), runtime.nanoTime().getAsLong())) {
            case SEEN -> Verified.refused(Reason.REPLAYED, context.transaction(), context.branch());
            case FULL -> Verified.refused(Reason.OVERLOADED, options.rememberedMax());
            case FIRST -> new Verified.Accepted<>(context);
        });
    }

    /** As {@link #verify}, but neither detects nor records a delivery. */
    Verified<CallContext> inspect(List<String> values) {
        return SignedHeader.CONTEXT.read(runtime.keys(), values, "").then(fields -> context(fields)
                .map(this::inspect)
                .orElseGet(() -> Verified.refused(Reason.MALFORMED, SignedHeader.CONTEXT.header)));
    }

    private Verified<CallContext> inspect(CallContext context) {
        if (!context.audience().equalsIgnoreCase(options.service())) {
            return Verified.refused(Reason.OTHER_AUDIENCE, context.audience());
        }
        Instant now = runtime.wallClock().instant();
        Optional<Refusal> stale = freshness.refusal(context.issuedAt(), now);
        if (stale.isPresent()) {
            return new Verified.Refused<>(stale.get());
        }
        Duration left = left(context, now);
        if (left.toMillis() <= 0) {
            return Verified.refused(Reason.DEADLINE_PASSED, context.transaction());
        }
        return new Verified.Accepted<>(new CallContext(
                context.transaction(),
                context.branch(),
                context.audience(),
                context.issuedAt(),
                left,
                context.nonce()));
    }

    /** What is left of the deadline by the wall clocks, which tell how long the call was on its way; in favour of the call by the allowed skew. */
    private Duration left(CallContext context, Instant now) {
        Duration byClocks = Duration.between(
                now, context.issuedAt().plus(context.remaining()).plus(options.clockSkew()));
        return byClocks.compareTo(context.remaining()) < 0 ? byClocks : context.remaining();
    }

    private static Optional<CallContext> context(Matcher fields) {
        try {
            Duration remaining = Duration.ofMillis(Long.parseLong(fields.group("ms")));
            if (remaining.isZero() || remaining.compareTo(REMAINING_MAX) > 0) {
                return Optional.empty();
            }
            return Optional.of(new CallContext(
                    TransactionId.parse(fields.group("tx")),
                    BranchNumber.require(fields.group("br")),
                    fields.group("to"),
                    Instant.ofEpochMilli(Long.parseLong(fields.group("at"))),
                    remaining,
                    fields.group("n")));
        } catch (IllegalArgumentException notAnId) {
            return Optional.empty();
        }
    }
}
