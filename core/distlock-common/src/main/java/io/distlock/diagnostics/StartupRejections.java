package io.distlock.diagnostics;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Collects the rejections of an application that is starting, so that one failure can report all of them. Thread-safe. */
public final class StartupRejections {

    private @Nullable Function<List<RuntimeException>, RuntimeException> failure; // guarded by this
    private volatile List<RuntimeException> rejections = List.of(); // written under this

    StartupRejections() {}

    /**
     * Begins to collect. The caller must call {@link #end} before the application serves anything.
     *
     * @param failure combines one or more rejections
     */
    public synchronized void begin(Function<List<RuntimeException>, RuntimeException> failure) {
        this.failure = failure;
    }

    /** Throws the collected rejections, if any. Later ones are thrown as they occur. */
    public synchronized void end() {
        failIfAny();
        failure = null;
    }

    /** Throws the collected rejections, if any. Precedes work that they could affect, such as a lock in an init method. */
    public void failIfAny() {
        if (!rejections.isEmpty()) {
            synchronized (this) {
                throw Objects.requireNonNull(failure).apply(rejections);
            }
        }
    }

    public List<RuntimeException> collected() {
        return rejections;
    }

    /** Collects the rejection unless it repeats an earlier one. Outside of startup, throws it. */
    public synchronized void add(RuntimeException rejection) {
        if (failure == null) {
            throw rejection;
        }
        if (rejections.stream().map(Throwable::toString).noneMatch(rejection.toString()::equals)) {
            List<RuntimeException> all = new ArrayList<>(rejections);
            all.add(rejection);
            rejections = List.copyOf(all);
        }
    }
}
