package io.distlock.txn.autoconfigure.cache;

import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One cache of any framework. Identified by its name and storage, because a manager may return a new decorator for each lookup. */
record Region(String name, Object storage, Consumer<Object> evict, Runnable clear) {

    Runnable eviction(Object key) {
        return () -> evict.accept(key);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the storage may be a map, which compares its entries
    public boolean equals(@Nullable Object other) {
        return other instanceof Region region && storage == region.storage && Objects.equals(name, region.name);
    }

    @Override
    public int hashCode() {
        return 31 * Objects.hashCode(name) + System.identityHashCode(storage);
    }
}
