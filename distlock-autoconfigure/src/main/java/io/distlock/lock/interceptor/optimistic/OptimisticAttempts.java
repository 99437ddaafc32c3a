package io.distlock.lock.interceptor.optimistic;

import io.distlock.lock.LockKey;
import io.distlock.lock.VersionManager;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The attempts that the commits of each thread concern now. Thread-safe. */
public final class OptimisticAttempts {

    /** Null instead of empty, because every transaction of the application reads it. */
    private final ThreadLocal<@Nullable List<OptimisticAttempt>> current = new ThreadLocal<>();

    /** Whether an attempt for this resource is under way here, which covers calls inside it. */
    boolean cover(VersionManager manager, LockKey key) {
        List<OptimisticAttempt> attempts = current.get();
        return attempts != null && attempts.stream().anyMatch(attempt -> attempt.isOf(manager, key));
    }

    public boolean areUnderWay() {
        return current.get() != null;
    }

    public void add(OptimisticAttempt attempt) {
        List<OptimisticAttempt> attempts = current.get();
        if (attempts == null) {
            attempts = new ArrayList<>();
            current.set(attempts);
        }
        if (!attempts.contains(attempt)) {
            attempts.add(attempt);
        }
    }

    public void remove(OptimisticAttempt attempt) {
        List<OptimisticAttempt> attempts = current.get();
        if (attempts != null && attempts.remove(attempt) && attempts.isEmpty()) {
            current.remove();
        }
    }

    public void forEach(Consumer<OptimisticAttempt> action) {
        List<OptimisticAttempt> attempts = current.get();
        if (attempts != null) {
            List.copyOf(attempts).forEach(action);
        }
    }
}
