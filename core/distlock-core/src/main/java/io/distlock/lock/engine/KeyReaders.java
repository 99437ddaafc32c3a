package io.distlock.lock.engine;

import io.distlock.lock.LockKey;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The calls of this process that read under one lock, or wait to. They share {@link SharedReadGrant}s: as a rule there is one that is
 * held, and a second one that is waited for once somebody wants to write.
 */
final class KeyReaders implements Waiter.Place {

    private final EngineServices services;
    private final KeyQueues queues;
    private final LockKey key;
    private final KeyMonitor monitor = new KeyMonitor(this::retireIfIdle);
    private final List<SharedReadGrant> grants = new ArrayList<>(2); // guarded by monitor
    private boolean retired; // guarded by monitor

    KeyReaders(EngineServices services, KeyQueues queues, LockKey key) {
        this.services = services;
        this.queues = queues;
        this.key = key;
    }

    LockKey key() {
        return key;
    }

    /** Adds a call; false if this object has been removed and the caller must take a fresh one. */
    boolean enter(Waiter waiter) {
        return monitor.run(() -> {
            if (retired) {
                return false;
            }
            for (SharedReadGrant grant : List.copyOf(grants)) { // one that finds its lease expired removes itself
                if (grant.admits(waiter)) {
                    return true;
                }
            }
            SharedReadGrant fresh = new SharedReadGrant(services, queues, monitor, waiter, grants::remove);
            grants.add(fresh);
            monitor.afterwards(fresh::begin);
            return true;
        });
    }

    @Override
    public void giveUp(Waiter waiter, String why) {
        monitor.run(() -> {
            for (SharedReadGrant grant : List.copyOf(grants)) {
                if (grant.giveUp(waiter, why)) {
                    return;
                }
            }
        });
    }

    @Override
    public void timeIsOver(Waiter waiter, String why) {
        monitor.run(() -> {
            boolean staysForAnswer = grants.stream().anyMatch(grant -> grant.staysForAnswer(waiter, why, this));
            if (!staysForAnswer) {
                giveUp(waiter, why);
            }
        });
    }

    /** The queues that acquire the grants; hints of the store may concern them. */
    List<KeyQueue> grantQueues() {
        return monitor.run(() -> grants.stream().map(SharedReadGrant::queue).toList());
    }

    Stream<LocalLock> snapshots() {
        return monitor.run(() -> grants.stream().map(SharedReadGrant::snapshot).toList().stream());
    }

    void close() {
        grantQueues().forEach(KeyQueue::close);
    }

    private void retireIfIdle() {
        if (grants.isEmpty() && !retired) {
            retired = true;
            queues.remove(this);
        }
    }
}
