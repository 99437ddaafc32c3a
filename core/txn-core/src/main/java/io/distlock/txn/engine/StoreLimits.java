package io.distlock.txn.engine;

import io.distlock.txn.spi.TransactionParticipant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;

/**
 * The threads and the read limit of each {@linkplain TransactionParticipant#branchStore() store}, which its participants share.
 * Thread-safe: unchanged after construction.
 */
final class StoreLimits {

    private final Map<String, Store> byParticipant = new TreeMap<>(ParticipantNames.ORDER);
    private final ExecutorService otherThreads;

    StoreLimits(
            Collection<? extends TransactionParticipant> participants,
            Supplier<ExecutorService> threads,
            ScheduledExecutorService timer) {
        Map<Object, Store> byKey = new HashMap<>();
        for (TransactionParticipant participant : participants) {
            byParticipant.put(
                    participant.name(),
                    byKey.computeIfAbsent(
                            participant.branchStore(),
                            key -> new Store(threads.get(), new SlowStoreLimit(participant.name(), timer))));
        }
        this.otherThreads = threads.get();
    }

    /** An unknown participant gets the other threads, so that its call fails through its stage like any other. */
    ExecutorService threadsOf(String participant) {
        Store store = byParticipant.get(participant);
        return store != null ? store.threads() : otherThreads;
    }

    /** Returns the threads for work that belongs to no store. */
    ExecutorService otherThreads() {
        return otherThreads;
    }

    SlowStoreLimit readsOf(String participant) {
        return Objects.requireNonNull(byParticipant.get(participant), participant)
                .reads();
    }

    private record Store(ExecutorService threads, SlowStoreLimit reads) {}
}
