package io.distlock.txn.autoconfigure.cache;

import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One cache of any framework. Identified by its name and storage, because a manager may return a new decorator for each lookup.
 *
 * @param backup reads an entry, and returns an action that stores it again
 * @param read returns the value of an entry, if any
 * @param isReloadable whether the application certainly loads a missing entry again
 */
record Region(
        String name,
        Object storage,
        Consumer<Object> evict,
        Runnable clear,
        Function<Object, Runnable> backup,
        Function<Object, @Nullable Object> read,
        BooleanSupplier isReloadable) {

    /** For the cache of a persistence framework, which only mirrors rows. */
    static Region of(String name, Object storage, Consumer<Object> evict, Runnable clear) {
        return new Region(name, storage, evict, clear, key -> () -> {}, key -> null, () -> true);
    }

    /** For such a cache that cannot remove single entries. */
    static Region whole(String name, Object storage, Runnable clear) {
        return of(name, storage, key -> clear.run(), clear);
    }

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
