package io.distlock.tck.lock;

import io.distlock.lock.LockKey;
import io.distlock.lock.LockLostReason;
import io.distlock.lock.spi.LockStoreListener;
import io.distlock.lock.spi.Owner;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** A listener that records the hints of a store. Thread-safe. */
public final class RecordedHints implements LockStoreListener {

    private final List<String> hints = new CopyOnWriteArrayList<>();
    private final AtomicInteger missed = new AtomicInteger();
    private final Runnable afterEachCall;

    /** Creates a listener that has no hints yet. */
    public RecordedHints() {
        this(() -> {});
    }

    RecordedHints(Runnable afterEachCall) {
        this.afterEachCall = afterEachCall;
    }

    @Override
    public void onOffered(LockKey key, Owner owner) {
        add("offered", key, owner);
    }

    @Override
    public void onContended(LockKey key, Owner owner) {
        add("contended", key, owner);
    }

    @Override
    public void onRevoked(LockKey key, Owner owner) {
        add("revoked", key, owner);
    }

    @Override
    public void onLost(LockKey key, Owner owner, LockLostReason reason) {
        onRevoked(key, owner);
    }

    @Override
    public void onHintsMissed() {
        missed.incrementAndGet();
        afterEachCall.run();
    }

    /** Returns the hints in order of arrival, each as {@code kind key owner}. */
    public List<String> hints() {
        return List.copyOf(hints);
    }

    /** Whether a hint has arrived. The kind is {@code offered}, {@code contended} or {@code revoked}. */
    public boolean has(String kind, LockKey key, Owner owner) {
        return hints.contains(kind + " " + key + " " + owner.value());
    }

    /** Returns how often {@link #onHintsMissed} was called. */
    public int missed() {
        return missed.get();
    }

    private void add(String kind, LockKey key, Owner owner) {
        hints.add(kind + " " + key + " " + owner.value());
        afterEachCall.run();
    }
}
