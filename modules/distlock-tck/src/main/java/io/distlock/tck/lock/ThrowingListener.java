package io.distlock.tck.lock;

import static io.distlock.tck.lock.LockStoreFixture.owner;

import io.distlock.lock.LockKey;
import io.distlock.lock.LockLostReason;
import io.distlock.lock.spi.LockStoreListener;
import io.distlock.lock.spi.Owner;

/** Records each hint and then throws an exception. */
record ThrowingListener(RecordedHints next) implements LockStoreListener {

    @Override
    public void onOffered(LockKey key, Owner owner) {
        next.onOffered(key, owner);
        throw new IllegalStateException("on purpose");
    }

    @Override
    public void onContended(LockKey key, Owner owner) {
        next.onContended(key, owner);
        throw new IllegalStateException("on purpose");
    }

    @Override
    public void onRevoked(LockKey key, Owner owner) {
        next.onRevoked(key, owner);
        throw new IllegalStateException("on purpose");
    }

    @Override
    public void onLost(LockKey key, Owner owner, LockLostReason reason) {
        next.onLost(key, owner, reason);
        throw new IllegalStateException("on purpose");
    }

    @Override
    public void onHintsMissed() {
        next.onHintsMissed();
        throw new IllegalStateException("on purpose");
    }
}
