package io.distlock.generated;

import io.distlock.generated.Observation.Aspect;
import io.distlock.generated.Options.Item;
import io.distlock.generated.Options.Lookup;
import io.distlock.generated.Options.Update;
import java.util.Objects;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cache.Cache;

/** The operations that use Spring's caches, through annotations and programmatically. Confined to one thread at a time. */
final class CacheWork {

    /** Knows which entries must survive this request. */
    final SpringCaches contents;

    private final Journal journal;
    private final Stock stock;

    CacheWork(BeanFactory beans, Journal journal) {
        this.contents = new SpringCaches(beans);
        this.journal = journal;
        this.stock = beans.getBean(Stock.class);
    }

    void updateCached(Item item, Update update) {
        String label = journal.label();
        if (update == Update.EVICT_ALL) {
            contents.mayBeCleared(item);
        }
        String history =
                switch (update) {
                    case EVICT -> stock.evict(item, label);
                    case EVICT_TRANSACTIONAL -> stock.evictTransactional(item, label);
                    case EVICT_BEFORE -> stock.evictBefore(item, label);
                    case EVICT_ALL -> stock.evictAll(item, label);
                    case EVICT_PROGRAMMATICALLY -> evictProgrammatically(item, label);
                    case PUT -> stock.put(item, label);
                    case PUT_TRANSACTIONAL -> stock.putTransactional(item, label);
                    case CACHING -> stock.caching(item, label);
                };
        journal.saw(Journal.labelsIn(history));
    }

    void readCached(Item item, Lookup lookup) {
        String cached =
                switch (lookup) {
                    case CACHEABLE -> stock.cached(item);
                    case SYNCHRONIZED -> stock.cachedSynchronized(item);
                    case LOADER -> Objects.requireNonNull(contents.stock(item).get(item, () -> stock.stored(item)));
                    case CACHE_ASIDE -> readAside(item);
                };
        journal.saw(Journal.labelsIn(cached));
        if (!cached.equals(stock.stored(item))) {
            journal.addForStep(Aspect.STALE_READS, "reads the stale value '%s' of %s".formatted(cached, item));
        }
    }

    /** Reads entries that no program changes. */
    void readUntouched(Item item) {
        journal.result("finds the cart " + contents.visits(item).get(SpringCaches.CART, String.class));
        contents.stock(item).get(SpringCaches.UNTOUCHED);
    }

    /** Stores a value that cannot be loaded again, as a limit on wrong passwords does. */
    void countAttempt(Item item) {
        Cache visits = contents.visits(item);
        int attempts = Objects.requireNonNullElse(visits.get(SpringCaches.ATTEMPTS, Integer.class), 0) + 1;
        visits.put(SpringCaches.ATTEMPTS, attempts);
        contents.attempted(item);
    }

    private String evictProgrammatically(Item item, String label) {
        String history = stock.append(item, label);
        contents.stock(item).evict(item);
        return history;
    }

    private String readAside(Item item) {
        Cache cache = contents.stock(item);
        String value = cache.get(item, String.class);
        if (value == null) {
            value = stock.stored(item);
            cache.put(item, value);
        }
        return value;
    }
}
