package io.distlock.generated;

import io.distlock.generated.Options.Item;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;

/** Spring's caches of one application, and what they must contain after a request. Confined to one thread at a time. */
final class SpringCaches {

    /** No annotation declares this cache, and nothing can load its values again. */
    static final String VISITS = "visits";

    static final String CART = "cart";
    static final String ATTEMPTS = "attempts";

    /** A key in the cache of {@link Stock}. */
    static final String UNTOUCHED = "untouched";

    private static final String INITIAL = "initial";

    private final BeanFactory beans;
    private final Set<Item> cleared = EnumSet.noneOf(Item.class);
    private final Map<Item, Integer> attempts = new EnumMap<>(Item.class);

    SpringCaches(BeanFactory beans) {
        this.beans = beans;
    }

    Cache stock(Item item) {
        return cache(item, Stock.CACHE);
    }

    Cache visits(Item item) {
        return cache(item, VISITS);
    }

    void reset() {
        for (Item item : Item.values()) {
            stock(item).clear();
            stock(item).put(UNTOUCHED, INITIAL);
            visits(item).clear();
            visits(item).put(CART, INITIAL);
        }
    }

    void readStock() {
        List.of(Item.values()).forEach(beans.getBean(Stock.class)::cached);
    }

    void mayBeCleared(Item item) {
        cleared.add(item);
    }

    void attempted(Item item) {
        attempts.merge(item, 1, Integer::sum);
    }

    List<String> stale() {
        List<String> stale = new ArrayList<>();
        for (Item item : Item.values()) {
            String cached = stock(item).get(item, String.class);
            if (cached != null && !cached.equals(beans.getBean(Stock.class).stored(item))) {
                stale.add("%s has the stale value '%s'".formatted(item, cached));
            }
        }
        return stale;
    }

    List<String> lost() {
        List<String> lost = new ArrayList<>();
        for (Item item : Item.values()) {
            if (!cleared.contains(item) && lacks(stock(item), UNTOUCHED, INITIAL)) {
                lost.add("the untouched stock of " + item);
            }
            if (lacks(visits(item), CART, INITIAL)) {
                lost.add("the cart of " + item);
            }
            if (lacks(visits(item), ATTEMPTS, attempts.get(item))) {
                lost.add("the attempts of " + item);
            }
        }
        return lost;
    }

    private Cache cache(Item item, String name) {
        return Objects.requireNonNull(
                beans.getBean(item.name(), CacheManager.class).getCache(name));
    }

    private static boolean lacks(Cache cache, String key, @Nullable Object value) {
        return !Objects.equals(cache.get(key, Object.class), value);
    }
}
