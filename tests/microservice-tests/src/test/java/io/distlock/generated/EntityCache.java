package io.distlock.generated;

import io.distlock.generated.Entities.Country;
import io.distlock.generated.Entities.Product;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.List;
import org.hibernate.Cache;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.jdbc.core.JdbcTemplate;

/** Hibernate's second-level cache, as a request without a transaction sees it. Thread-safe. */
final class EntityCache {

    private final EntityManagerFactory factory;
    private final JdbcTemplate jdbc;

    EntityCache(BeanFactory beans) {
        this.factory = beans.getBean(EntityManagerFactory.class);
        this.jdbc = beans.getBean(JdbcTemplate.class);
    }

    /** Leaves only the country, which no program uses. */
    void reset() {
        cache().evictAllRegions();
        try (EntityManager entities = factory.createEntityManager()) {
            entities.find(Country.class, Entities.ID);
        }
    }

    List<String> lost() {
        return cache().containsEntity(Country.class, Entities.ID)
                        && cache().containsCollection(Country.class.getName() + ".languages", Entities.ID)
                ? List.of()
                : List.of("the untouched country");
    }

    List<String> stale() {
        List<String> cached = cached();
        return cached.equals(stored()) ? List.of() : List.of("the product has the stale values " + cached);
    }

    /** Also fills the cache. */
    List<String> uncommitted() {
        List<String> stored = stored();
        return cached().stream().filter(label -> !stored.contains(label)).toList();
    }

    private List<String> cached() {
        try (EntityManager entities = factory.createEntityManager()) {
            return Product.of(entities).labels();
        }
    }

    private List<String> stored() {
        return jdbc.queryForList("SELECT history FROM product UNION ALL SELECT name FROM tag", String.class).stream()
                .flatMap(row -> Journal.labelsIn(String.valueOf(row)).stream())
                .sorted()
                .toList();
    }

    private Cache cache() {
        return factory.getCache().unwrap(Cache.class);
    }
}
