package io.distlock.generated;

import io.distlock.generated.Options.Item;
import java.util.Objects;
import org.springframework.cache.annotation.CacheConfig;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.Caching;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** A service with every cache annotation. */
@CacheConfig(cacheNames = Stock.CACHE, cacheResolver = "cacheOfItem", keyGenerator = "itemAsKey")
class Stock {

    static final String CACHE = "stock";

    private final JdbcTemplate jdbc;

    Stock(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    public String stored(Item item) {
        return Objects.requireNonNull(
                jdbc.queryForObject("SELECT history FROM stock WHERE name = ?", String.class, item.name()));
    }

    @Cacheable
    public String cached(Item item) {
        return stored(item);
    }

    @Cacheable(sync = true)
    public String cachedSynchronized(Item item) {
        return stored(item);
    }

    @CacheEvict
    public String evict(Item item, String label) {
        return append(item, label);
    }

    @CacheEvict
    @Transactional
    public String evictTransactional(Item item, String label) {
        return append(item, label);
    }

    @CacheEvict(beforeInvocation = true)
    public String evictBefore(Item item, String label) {
        return append(item, label);
    }

    @CacheEvict(allEntries = true)
    public String evictAll(Item item, String label) {
        return append(item, label);
    }

    @CachePut
    public String put(Item item, String label) {
        return append(item, label);
    }

    @CachePut
    @Transactional
    public String putTransactional(Item item, String label) {
        return append(item, label);
    }

    @Caching(evict = @CacheEvict(beforeInvocation = true), put = @CachePut)
    public String caching(Item item, String label) {
        return append(item, label);
    }

    public String append(Item item, String label) {
        jdbc.update(
                "UPDATE stock SET history = concat(history, ?) WHERE name = ?", label + Journal.SEPARATOR, item.name());
        return stored(item);
    }
}
