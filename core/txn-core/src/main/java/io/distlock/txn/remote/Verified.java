package io.distlock.txn.remote;

import java.util.function.Function;

/** The result of checking a signed message from another service. Immutable. */
sealed interface Verified<T> {

    /** The content of a message that has passed. */
    record Accepted<T>(T value) implements Verified<T> {}

    /** Nothing may be done for the message. */
    record Refused<T>(Refusal refusal) implements Verified<T> {}

    static <T> Verified<T> refused(Refusal.Reason reason, Object... details) {
        return new Refused<>(Refusal.of(reason, details));
    }

    /** Applies the next check, unless this one has refused the message. */
    default <R> Verified<R> then(Function<T, Verified<R>> check) {
        return this instanceof Accepted<T> accepted
                ? check.apply(accepted.value())
                : new Refused<>(((Refused<T>) this).refusal());
    }
}
