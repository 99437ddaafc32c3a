package io.distlock.txn.autoconfigure.cache;

import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One cache of any framework. Identified by its name and storage, because a manager may return a new decorator for each lookup.
 *
 * @param backup reads an entry, and returns an action that stores it again
 * @param read returns the value of an entry, if any
 */
record Region(
        String name,
        Object storage,
        Consumer<Object> evict,
        Runnable clear,
        Function<Object, Runnable> backup,
        Function<Object, @Nullable Object> read) {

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
