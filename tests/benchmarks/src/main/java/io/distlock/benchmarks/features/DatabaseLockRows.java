package io.distlock.benchmarks.features;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.benchmarks.application.Applications;
import io.distlock.benchmarks.lock.LockClient;
import io.distlock.benchmarks.lock.ShedLockJdbcLocks;
import io.distlock.benchmarks.measure.Measurement;
import io.distlock.devservers.PostgresNode;
import io.distlock.devservers.RedisNode;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockMode;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Locks in PostgreSQL, and locks on Redis around its transactions. The peer's application has no distlock. */
final class DatabaseLockRows {

    private static final String REDISSON = "Redisson";
    private static final int LARGE_SESSION = 5000;

    @Entity(name = "Item")
    @Table(name = "item")
    static class Item {

        @Id
        int id;

        long sold;
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Sales.class)
    static class Application {

        @Bean
        LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource database) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(database);
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            factory.setManagedTypes(PersistenceManagedTypes.of(Item.class.getName()));
            return factory;
        }

        @Bean
        JpaTransactionManager transactionManager(EntityManagerFactory factory) {
            return new JpaTransactionManager(factory);
        }
    }

    @Transactional
    static class Sales {

        private final EntityManagerFactory factory;
        private final EntityManager entities;

        Sales(EntityManagerFactory factory) {
            this.factory = factory;
            this.entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        }

        /** Does what a request with open-in-view does, which loads so many entities before its locked transaction. */
        @Transactional(propagation = Propagation.NEVER)
        public void inView(int loaded, Runnable handler) {
            try (EntityManager session = factory.createEntityManager()) {
                session.createQuery("select i from Item i where i.id < :count", Item.class)
                        .setParameter("count", loaded)
                        .getResultList();
                TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(session));
                try {
                    handler.run();
                } finally {
                    TransactionSynchronizationManager.unbindResource(factory);
                }
            }
        }

        /** Loads so many entities, and changes one. */
        @DistributedLock(name = "stock", key = "'first'")
        public void sell(int loaded) {
            entities.createQuery("select i from Item i where i.id < :count order by i.id", Item.class)
                    .setParameter("count", loaded)
                    .getResultList()
                    .get(0)
                    .sold++;
        }

        @DistributedLock(name = "stock", key = "'first'")
        public void sellFirst() {
            entities.find(Item.class, 0).sold++;
        }

        @DistributedLock(name = "version", key = "'first'", mode = LockMode.OPTIMISTIC)
        public void sellOptimistically() {
            entities.find(Item.class, 0).sold++;
        }

        /** What {@code @Version} does, with the counter as the version. */
        public boolean sellIfUnchanged() {
            return entities.createQuery("update Item set sold = sold + 1 where id = 0 and sold = :seen")
                            .setParameter("seen", entities.find(Item.class, 0).sold)
                            .executeUpdate()
                    == 1;
        }
    }

    private final Resources resources;
    private final RedisNode redis;
    private final RedissonClient redisson;
    private final Items ours;
    private final Items theirs;
    private final Map<String, Sales> applications = new LinkedHashMap<>();

    DatabaseLockRows(Resources resources) {
        this.resources = resources;
        PostgresNode postgres = resources.postgres();
        this.redis = resources.add(RedisNode.start());
        this.redisson = resources.redisson(redis);
        this.ours = Items.createIn(postgres, "ours");
        this.theirs = Items.createIn(postgres, "theirs");
        for (Items items : List.of(ours, theirs)) {
            items.jdbc()
                    .update("INSERT INTO item SELECT i, 0 FROM generate_series(?, ?) i", Items.ROWS, LARGE_SESSION - 1);
        }
        theirs.jdbc().execute(ShedLockJdbcLocks.TABLE);
    }

    static List<Row<DatabaseLockRows>> rows() {
        String noAdvisoryLock = "distlock.fencing.advisory-locks=false";
        var exclusive = new LockRows<>(
                "Exclusive lock on PostgreSQL", "ShedLock", DatabaseLockRows::shedLock, DatabaseLockRows::jdbcStore);
        return List.of(
                exclusive.oneThread(),
                exclusive.ownKeys(),
                aroundJpa(1, "", "distlock.store=redis"),
                aroundJpa(1, ", no advisory lock", noAdvisoryLock).withTarget(1),
                aroundJpa(100, ", no advisory lock", noAdvisoryLock).withTarget(1),
                inSession(1),
                inSession(100),
                inSession(LARGE_SESSION),
                aroundJpa(1, ", fencing", "distlock.fencing.jdbc.enabled=true"),
                Row.of(
                        "Optimistic lock around JPA, %d threads on one key".formatted(LockRows.THREADS),
                        "A version column",
                        DatabaseLockRows::versionColumn,
                        DatabaseLockRows::optimistic));
    }

    private static Row<DatabaseLockRows> aroundJpa(int loaded, String variant, String property) {
        return Row.of(
                "Lock around JPA, %d loaded%s".formatted(loaded, variant),
                REDISSON,
                group -> {
                    Sales sales = group.plain();
                    RLock lock = group.redisson.getLock("first");
                    return group.theirs.selling(1, 1, thread -> Locked.holding(lock, () -> sales.sell(loaded)));
                },
                group -> {
                    Sales sales = group.locked(property);
                    return group.ours.selling(1, 1, thread -> sales.sell(loaded));
                });
    }

    /** Redisson's side writes the entity as it was before the lock, which is right only because it has no rival here. */
    private static Row<DatabaseLockRows> inSession(int loaded) {
        return Row.<DatabaseLockRows>of(
                        "Lock around JPA, session of %d".formatted(loaded),
                        REDISSON,
                        group -> {
                            Sales sales = group.plain();
                            RLock lock = group.redisson.getLock("first");
                            return group.theirs.selling(
                                    1, 1, thread -> sales.inView(loaded, () -> Locked.holding(lock, sales::sellFirst)));
                        },
                        group -> {
                            Sales sales = group.locked("distlock.store=redis");
                            return group.ours.selling(1, 1, thread -> sales.inView(loaded, sales::sellFirst));
                        })
                .withTarget(1);
    }

    private Measurement versionColumn() {
        Sales sales = plain();
        return theirs.selling(LockRows.THREADS, 1, thread -> {
            boolean isSold;
            do {
                isSold = sales.sellIfUnchanged();
            } while (!isSold);
        });
    }

    private Measurement optimistic() {
        Sales sales = locked("distlock.store=redis");
        return ours.selling(LockRows.THREADS, 1, thread -> Locked.untilCommitted(sales::sellOptimistically));
    }

    private LockClient shedLock() {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(theirs.url());
        return resources.add(ShedLockJdbcLocks.on(pool));
    }

    private LockClient jdbcStore() {
        return resources
                .run(Applications.withJdbcLocks(ours.url()).sources(Locked.Exclusively.class))
                .getBean(Locked.Exclusively.class)::run;
    }

    private Sales plain() {
        return applications.computeIfAbsent("", none -> start(Applications.withoutDistlock(Application.class), theirs));
    }

    private Sales locked(String property) {
        return applications.computeIfAbsent(
                property,
                first -> start(
                        Applications.withRedis(Application.class)
                                .properties(
                                        "spring.data.redis.url=" + redis.uri(),
                                        "distlock.store=redis",
                                        "distlock.txn.enabled=false",
                                        property),
                        ours));
    }

    private Sales start(SpringApplicationBuilder application, Items database) {
        return resources
                .run(application.web(WebApplicationType.NONE), "spring.datasource.url=" + database.url())
                .getBean(Sales.class);
    }
}
