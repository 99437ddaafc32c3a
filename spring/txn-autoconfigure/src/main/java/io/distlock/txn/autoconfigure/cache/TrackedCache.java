package io.distlock.txn.autoconfigure.cache;

import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.cache.configuration.CompleteConfiguration;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.concurrent.ConcurrentMapCache;
import org.springframework.util.ClassUtils;

/** Reports the use of a Spring cache to the calling thread's transaction, if any, so the application may keep it. Thread-safe. */
final class TrackedCache implements Cache {

    private static final boolean HAS_JCACHE =
            ClassUtils.isPresent("javax.cache.Cache", TrackedCache.class.getClassLoader());

    private final Cache target;
    private final boolean loads;
    private final boolean isLookup;
    private final Region region;

    /**
     * @param isLookup whether it serves {@code @Cacheable}
     * @param isDeclared whether such a method uses it
     */
    TrackedCache(Cache target, boolean isLookup, BooleanSupplier isDeclared) {
        Object storage = storageOf(target);
        this.loads = isLoading(storage.getClass()) || (HAS_JCACHE && OfJCache.readsThrough(storage));
        this.target = target;
        this.isLookup = isLookup;
        this.region = new Region(
                target.getName(),
                storage,
                this::evictAndWait,
                this::clearAndWait,
                this::backup,
                this::read,
                () -> isLookup || loads || isDeclared.getAsBoolean());
    }

    Cache target() {
        return target;
    }

    @Override
    public String getName() {
        return target.getName();
    }

    @Override
    public Object getNativeCache() {
        return target.getNativeCache();
    }

    @Override
    public @Nullable ValueWrapper get(Object key) {
        beforeRead(key);
        return isHidden(key) ? privateValue(key) : target.get(key);
    }

    @Override
    public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
        beforeRead(key);
        return isHidden(key) ? privateCopy(key).get(key, type) : target.get(key, type);
    }

    @Override
    public <T> @Nullable T get(Object key, Callable<T> loader) {
        if (isHidden(key)) {
            return privateCopy(key).get(key, loader);
        }
        return target.get(key, () -> {
            T value = loader.call();
            filled(key);
            return value;
        });
    }

    @Override
    public @Nullable CompletableFuture<?> retrieve(Object key) {
        return isHidden(key) ? privateCopy(key).retrieve(key) : target.retrieve(key);
    }

    @Override
    public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
        if (isHidden(key)) {
            return pending(key) == null ? loader.get() : privateCopy(key).retrieve(key, loader);
        }
        return target.retrieve(key, () -> {
            CompletableFuture<T> value = loader.get();
            filled(key);
            return value;
        });
    }

    @Override
    public void put(Object key, @Nullable Object value) {
        CacheChanges changes = CacheChanges.current();
        if (changes == null) {
            target.put(key, value);
        } else {
            changes.put(region, key, value, isLookup, () -> target.put(key, value));
        }
    }

    /** Uses the shared entry even after an eviction, because callers rely on it for mutual exclusion. */
    @Override
    public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
        ValueWrapper pending = pending(key);
        ValueWrapper present = pending != null ? pending : target.putIfAbsent(key, value);
        CacheChanges changes = CacheChanges.current();
        if (changes != null && present == null) {
            changes.claimed(region, key, value);
        }
        return present;
    }

    @Override
    public void evict(Object key) {
        evictTwice(key, () -> target.evict(key));
    }

    @Override
    public boolean evictIfPresent(Object key) {
        AtomicBoolean wasPresent = new AtomicBoolean();
        evictTwice(key, () -> wasPresent.set(target.evictIfPresent(key)));
        return wasPresent.get();
    }

    @Override
    public void clear() {
        evictTwice(CacheChanges.ALL, target::clear);
    }

    @Override
    public boolean invalidate() {
        AtomicBoolean hadEntries = new AtomicBoolean();
        evictTwice(CacheChanges.ALL, () -> hadEntries.set(target.invalidate()));
        return hadEntries.get();
    }

    private void evictTwice(Object key, Runnable eviction) {
        CacheChanges changes = CacheChanges.current();
        if (changes == null) {
            eviction.run();
            CacheChanges enclosing = CacheChanges.enclosing();
            if (enclosing != null) {
                enclosing.evictedIndependently(region);
            }
        } else {
            changes.evict(region, key, eviction);
        }
    }

    private void filled(Object key) {
        CacheChanges changes = CacheChanges.current();
        if (changes != null) {
            changes.filled(region, key);
        }
    }

    private boolean isHidden(Object key) {
        CacheChanges changes = CacheChanges.current();
        return changes != null && changes.hides(region, key);
    }

    private @Nullable ValueWrapper pending(Object key) {
        CacheChanges changes = CacheChanges.current();
        return changes == null ? null : changes.pending(region, key);
    }

    /** A cache with its own loader never misses, so it loads the entry for this read alone. */
    private @Nullable ValueWrapper privateValue(Object key) {
        ValueWrapper pending = pending(key);
        if (pending != null || !loads) {
            return pending;
        }
        target.evictIfPresent(key);
        ValueWrapper loaded = target.get(key);
        target.evictIfPresent(key);
        return loaded;
    }

    private void evictAndWait(Object key) {
        target.evict(key);
        if (isAsynchronous()) {
            target.evictIfPresent(key);
        }
    }

    private void clearAndWait() {
        target.clear();
        if (isAsynchronous()) {
            target.invalidate();
        }
    }

    /** Spring Data Redis 4 completes only the immediate variants before it returns. A subclass may still rely on the others. */
    private boolean isAsynchronous() {
        return region.storage().getClass().getName().startsWith("org.springframework.data.redis.");
    }

    private @Nullable Object read(Object key) {
        ValueWrapper present = target.get(key);
        return present == null ? null : present.get();
    }

    private void beforeRead(Object key) {
        CacheChanges changes = CacheChanges.current();
        if (changes != null) {
            changes.read(region, key);
            if (loads) {
                changes.filled(region, key);
            }
        }
    }

    private Runnable backup(Object key) {
        ValueWrapper present = target.get(key);
        return present == null ? () -> {} : () -> target.put(key, present.get());
    }

    /** Caffeine's and Guava's loading caches. */
    private static boolean isLoading(@Nullable Class<?> type) {
        return type != null
                && (type.getSimpleName().equals("LoadingCache")
                        || isLoading(type.getSuperclass())
                        || Stream.of(type.getInterfaces()).anyMatch(TrackedCache::isLoading));
    }

    /** Serves one read, with Spring's type checks and exceptions. */
    private Cache privateCopy(Object key) {
        Cache copy = new ConcurrentMapCache("private", new ConcurrentHashMap<>(), true);
        ValueWrapper value = privateValue(key);
        if (value != null) {
            copy.put(key, value.get());
        }
        return copy;
    }

    private static Object storageOf(Cache cache) {
        try {
            return Objects.requireNonNullElse(cache.getNativeCache(), cache);
        } catch (RuntimeException notImplemented) {
            return cache;
        }
    }

    /** Separate, because its classes may be missing. */
    private static final class OfJCache {

        @SuppressWarnings("unchecked")
        static boolean readsThrough(Object storage) {
            try {
                return storage instanceof javax.cache.Cache<?, ?> cache
                        && cache.getConfiguration(CompleteConfiguration.class).isReadThrough();
            } catch (RuntimeException notAvailable) {
                return false;
            }
        }
    }
}
