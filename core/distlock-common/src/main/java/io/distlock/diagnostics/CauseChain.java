package io.distlock.diagnostics;

import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Follows the causes of an exception to a limited depth, because they can form a cycle. Stateless. */
public final class CauseChain {

    private static final int CAUSES_MAX = 20;

    private CauseChain() {}

    /** Returns the failure, followed by its causes. */
    public static Stream<Throwable> of(@Nullable Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(CAUSES_MAX + 1);
    }

    /** Returns those of this type. */
    public static <T> Stream<T> of(@Nullable Throwable failure, Class<T> type) {
        return of(failure).filter(type::isInstance).map(type::cast);
    }

    public static Throwable rootOf(Throwable failure) {
        return of(failure).reduce(failure, (outer, inner) -> inner);
    }
}
