package io.distlock.concurrent;

import org.jspecify.annotations.Nullable;

/** A lock handle that a transaction can keep bound after the call that acquired it has returned. Not API. */
public interface Retainable {

    /**
     * What continues after that return.
     *
     * @param context the lock context of the thread at the return, compared by identity
     * @param handle that of the innermost call that is still running, if there is one
     */
    record Caller(Object context, @Nullable Object handle) {}

    void setCaller(@Nullable Caller caller);

    @Nullable
    Caller caller();

    /** Returns the handle of the call that runs in a context with this innermost handle. */
    @SuppressWarnings("ReferenceEquality")
    static @Nullable Object running(Object context, @Nullable Object innermost) {
        Caller caller = innermost instanceof Retainable retained ? retained.caller() : null;
        return caller != null && caller.context() == context ? caller.handle() : innermost;
    }
}
