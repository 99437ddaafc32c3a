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
@CacheConfig(cacheNames = Stock.CACHE, cacheResolver = "cacheOfItem")
class Stock {

    static final String CACHE = "stock";

    private final JdbcTemplate jdbc;

    Stock(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    public int stored(Item item) {
        return Objects.requireNonNull(
                jdbc.queryForObject("SELECT amount FROM stock WHERE name = ?", Integer.class, item.name()));
    }

    @Cacheable
    public int cached(Item item) {
        return stored(item);
    }

    @Cacheable(sync = true)
    public int cachedSynchronized(Item item) {
        return stored(item);
    }

    @CacheEvict
    public int evict(Item item) {
        return add(item);
    }

    @CacheEvict
    @Transactional
    public int evictTransactional(Item item) {
        return add(item);
    }

    @CacheEvict(beforeInvocation = true)
    public int evictBefore(Item item) {
        return add(item);
    }

    @CacheEvict(allEntries = true)
    public int evictAll(Item item) {
        return add(item);
    }

    @CachePut
    public int put(Item item) {
        return add(item);
    }

    @CachePut
    @Transactional
    public int putTransactional(Item item) {
        return add(item);
    }

    @Caching(evict = @CacheEvict(beforeInvocation = true), put = @CachePut)
    public int caching(Item item) {
        return add(item);
    }

    private int add(Item item) {
        jdbc.update("UPDATE stock SET amount = amount + 1 WHERE name = ?", item.name());
        return stored(item);
    }
}
