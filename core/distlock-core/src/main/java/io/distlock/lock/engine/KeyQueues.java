package io.distlock.lock.engine;

import io.distlock.lock.LockKey;
import io.distlock.lock.LockLostReason;
import io.distlock.lock.LockMode;
import io.distlock.lock.spi.LockStoreListener;
import io.distlock.lock.spi.Owner;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * The queues of one engine: for each lock one of the calls that want it alone, and one of readers. Both are created by the first call and
 * removed after the last. Also passes the hints of the store to the queues that they concern. Thread-safe.
 */
final class KeyQueues implements LockStoreListener {

    private final EngineServices services;
    private final Runnable onEmpty;
    private final ConcurrentMap<LockKey, KeyQueue> queues = new ConcurrentHashMap<>();
    private final ConcurrentMap<LockKey, KeyReaders> readers = new ConcurrentHashMap<>();

    /** The queues that acquire the grants which readers share. */
    private final Set<KeyQueue> queuesOfReaders = ConcurrentHashMap.newKeySet();

    /** Calls that are about to enter a queue, which a closing engine must not miss. */
    private final AtomicInteger entering = new AtomicInteger();

    private volatile boolean closed;

    /** Runs {@code onEmpty} once this is closed and the last queue is removed, under the monitor of that queue. */
    KeyQueues(EngineServices services, Runnable onEmpty) {
        this.services = services;
        this.onEmpty = onEmpty;
    }

    /**
     * Lets a call wait.
     *
     * @throws WaitRefusedException if the engine was stopped
     */
    Waiter.Place enter(Waiter waiter) {
        entering.incrementAndGet();
        try {
            return find(waiter);
        } finally {
            entering.decrementAndGet();
            endIfEmpty();
        }
    }

    private Waiter.Place find(Waiter waiter) {
        if (waiter.request().asksForSeveral()) {
            JointAcquisition several = new JointAcquisition(services, this, waiter);
            several.begin();
            return several;
        }
        return waiter.request().mode() == LockMode.READ ? enterReaders(waiter) : enterQueue(waiter);
    }

    private Waiter.Place enterQueue(Waiter waiter) {
        LockKey key = waiter.request().key();
        while (!closed) {
            KeyQueue queue =
                    queues.computeIfAbsent(key, missing -> new KeyQueue(services, missing, false, this::remove));
            if (queue.enter(waiter)) {
                if (closed) {
                    queue.close(); // the engine was closed meanwhile and may have missed this queue
                }
                return queue;
            }
        }
        throw WaitRefusedException.stopped(key);
    }

    private Waiter.Place enterReaders(Waiter waiter) {
        LockKey key = waiter.request().key();
        while (!closed) {
            KeyReaders place = readers.computeIfAbsent(key, missing -> new KeyReaders(services, this, missing));
            if (place.enter(waiter)) {
                if (closed) {
                    place.close(); // the engine was closed meanwhile and may have missed this call
                }
                return place;
            }
        }
        throw WaitRefusedException.stopped(key);
    }

    /**
     * Ends all waits, and refuses later ones. What calls hold stays theirs until they release it.
     *
     * @return done when the store has answered to the releases of what nobody holds
     */
    CompletableFuture<Void> close() {
        closed = true;
        CompletableFuture<Void> answered = CompletableFuture.allOf(
                all().stream().map(queue -> queue.close().toCompletableFuture()).toArray(CompletableFuture[]::new));
        endIfEmpty();
        return answered;
    }

    /** The locks that calls hold, or are about to get. Once closed it only becomes shorter. */
    List<HeldLock> held() {
        return all().stream().map(KeyQueue::held).flatMap(Optional::stream).toList();
    }

    boolean isEntered() {
        return entering.get() > 0;
    }

    private void endIfEmpty() {
        if (closed && entering.get() == 0 && count() == 0) {
            onEmpty.run();
        }
    }

    List<LocalLock> locks() {
        return Stream.concat(
                        queues.values().stream().map(KeyQueue::snapshot).flatMap(Optional::stream),
                        readers.values().stream().flatMap(KeyReaders::snapshots))
                .toList();
    }

    /** Whether calls wait to have a lock alone. */
    boolean isWantedAlone(LockKey key) {
        KeyQueue queue = queues.get(key);
        return queue != null && queue.isContended();
    }

    /** The queues that may acquire or hold this lock. */
    private List<KeyQueue> of(LockKey key) {
        KeyQueue alone = queues.get(key);
        KeyReaders shared = readers.get(key);
        List<KeyQueue> of = new ArrayList<>(shared == null ? List.of() : shared.grantQueues());
        if (alone != null) {
            of.add(alone);
        }
        return of;
    }

    private List<KeyQueue> all() {
        List<KeyQueue> all = new ArrayList<>(queues.values());
        all.addAll(queuesOfReaders);
        return all;
    }

    int count() {
        return queues.size() + readers.size() + queuesOfReaders.size();
    }

    // ---- hints of the store

    @Override
    public void onOffered(LockKey key, Owner owner) {
        of(key).forEach(queue -> queue.onOffered(owner));
        services.releases().onPassedOn(owner);
    }

    @Override
    public void onContended(LockKey key, Owner owner) {
        of(key).forEach(queue -> queue.onContended(owner));
    }

    @Override
    public void onRevoked(LockKey key, Owner owner) {
        onLost(key, owner, LockLostReason.FORCED_RELEASE);
    }

    @Override
    public void onLost(LockKey key, Owner owner, LockLostReason reason) {
        of(key).forEach(queue -> queue.onLost(owner, reason));
    }

    @Override
    public void onHintsMissed() {
        all().forEach(KeyQueue::onHintsMissed);
        services.renewer().renewAll();
    }

    // ---- called by the queues

    void remove(KeyQueue queue) {
        queues.remove(queue.key(), queue);
        endIfEmpty();
    }

    void remove(KeyReaders of) {
        readers.remove(of.key(), of);
        endIfEmpty();
    }

    void addOfReaders(KeyQueue queue) {
        queuesOfReaders.add(queue);
    }

    void removeOfReaders(KeyQueue queue) {
        queuesOfReaders.remove(queue);
        endIfEmpty();
    }
}
