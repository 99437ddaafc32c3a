package io.distlock.lock.redis;

import io.lettuce.core.cluster.SlotHash;
import java.util.Arrays;

/** Tells which keys may share a script at one address. Groups only ever become smaller. Thread-safe. */
final class KeyGroups {

    private volatile boolean bySlot;
    private volatile boolean byLock;

    /** For a server that rejects keys of different slots. */
    void splitBySlot() {
        bySlot = true;
    }

    /** For a proxy, whose own hash function may separate the locks of one slot. */
    void splitByLock() {
        byLock = true;
    }

    boolean isSplit() {
        return bySlot || byLock;
    }

    /** Returns equal values for the keys of one group. */
    Object of(String key) {
        if (byLock) {
            return key.substring(0, key.lastIndexOf('}') + 1);
        }
        return bySlot ? SlotHash.getSlot(key) : 0;
    }

    boolean isOne(String[] keys) {
        return Arrays.stream(keys).map(this::of).distinct().count() == 1;
    }
}
