package io.distlock.diagnostics;

import org.jspecify.annotations.Nullable;

/** An argument of a message that does not make an occurrence new, such as the ID of a transaction. */
public record Detail(@Nullable Object value) {

    @Override
    public String toString() {
        return String.valueOf(value);
    }
}
