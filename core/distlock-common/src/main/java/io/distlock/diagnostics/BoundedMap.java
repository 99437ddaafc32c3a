package io.distlock.diagnostics;

import java.util.LinkedHashMap;
import java.util.Map;

/** A map that forgets its eldest entry when it exceeds its capacity. Not thread-safe. */
public final class BoundedMap<K, V> extends LinkedHashMap<K, V> {

    private static final long serialVersionUID = 1L;

    private final int capacity;

    /** The eldest entry is the one that was added first. */
    public BoundedMap(int capacity) {
        this.capacity = capacity;
    }

    @Override
    protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
        return size() > capacity;
    }
}
