package io.distlock.txn.xa;

import jakarta.transaction.Synchronization;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Synchronizations of a transaction, in the order of Jakarta Transactions 2.0, section 3.3.2 and {@code
 * TransactionSynchronizationRegistry}: interposed ones come after all others before the end, and before them after it. More may be
 * registered while the first are called. Thread-safe: guarded by itself, and none is called under that lock.
 */
final class SynchronizationList {

    private static final Logger log = LoggerFactory.getLogger(SynchronizationList.class);

    private final List<Synchronization> ordinary = new ArrayList<>();
    private final List<Synchronization> interposed = new ArrayList<>();
    private int ordinaryTold;
    private int interposedTold;
    private boolean afterTold;

    synchronized void add(Synchronization synchronization) {
        ordinary.add(synchronization);
    }

    synchronized void addInterposed(Synchronization synchronization) {
        interposed.add(synchronization);
    }

    synchronized boolean isEmpty() {
        return ordinary.isEmpty() && interposed.isEmpty();
    }

    /** Ends with the first exception. */
    void beforeCompletion() {
        for (Synchronization next = nextBefore(); next != null; next = nextBefore()) {
            next.beforeCompletion();
        }
    }

    private synchronized @Nullable Synchronization nextBefore() {
        if (ordinaryTold < ordinary.size()) {
            return ordinary.get(ordinaryTold++);
        }
        return interposedTold < interposed.size() ? interposed.get(interposedTold++) : null;
    }

    /** Returns all in the order for {@code afterCompletion}, which is then up to the caller; empty after the first time. */
    synchronized List<Synchronization> takeForCompletion() {
        if (afterTold) {
            return List.of();
        }
        afterTold = true;
        return Stream.concat(interposed.stream(), ordinary.stream()).toList();
    }

    /** Tells all, whatever one of them throws; only once. */
    void afterCompletion(int status) {
        tell(takeForCompletion(), status);
    }

    /** Tells only the matching ones, which are not told again. */
    void afterCompletion(int status, Predicate<Synchronization> filter) {
        tell(take(filter), status);
    }

    private synchronized List<Synchronization> take(Predicate<Synchronization> filter) {
        if (afterTold) {
            return List.of();
        }
        List<Synchronization> taken = Stream.concat(interposed.stream(), ordinary.stream())
                .filter(filter)
                .toList();
        interposed.removeIf(filter);
        ordinary.removeIf(filter);
        return taken;
    }

    private static void tell(List<Synchronization> synchronizations, int status) {
        for (Synchronization each : synchronizations) {
            try {
                each.afterCompletion(status);
            } catch (RuntimeException e) {
                log.warn("A synchronization failed after completion with status {}: {}", status, each, e);
            }
        }
    }
}
