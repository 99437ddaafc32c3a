package io.distlock.lock.interceptor.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.DatabaseServer;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.lock.ReleaseTime;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.lock.autoconfigure.advice.DistlockAdviceAutoConfiguration;
import io.distlock.lock.autoconfigure.advice.DistlockTransactionAutoConfiguration;
import io.distlock.lock.interceptor.session.Shop.Item;
import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.persistence.LockModeType;
import jakarta.persistence.OptimisticLockException;
import jakarta.persistence.PostLoad;
import jakarta.persistence.Transient;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.type.SqlTypes;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.http.HttpEntity;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** Entities of a request under real locks, on each database with its default isolation level. The rival has committed before the acquisition. */
@Tag("database")
class LockedEntitiesIT {

    private static DatabaseServer server;
    private static HikariDataSource pool;
    private static Shop shop;
    private static AnnotationConfigApplicationContext context;

    private final EntityManager entities = shop.entities;
    private final Till till = context.getBean(Till.class);
    private final LockManager locks = context.getBean(LockManager.class);

    @BeforeAll
    static void start() {
        server = DatabaseServer.start();
        pool = new HikariDataSource();
        pool.setDataSource(server.dataSource());
        shop = new Shop(pool, Map.of(), Item.class, Offer.class, Meter.class, Report.class);
        shop.jdbc.execute("drop table report");
        context = new AnnotationConfigApplicationContext();
        context.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource("test", Map.of("distlock.store", "memory")));
        context.registerBean(JpaTransactionManager.class, () -> shop.transactions);
        context.register(Application.class, Till.class);
        context.refresh();
    }

    @AfterAll
    static void stop() {
        context.close();
        shop.close();
        pool.close();
        server.close();
    }

    @BeforeEach
    void fill() {
        Stream.of("item", "offer_tags", "offer", "meter").forEach(table -> shop.jdbc.update("delete from " + table));
        shop.rival(session ->
                List.of(new Item("pen"), new Item("ink"), new Meter()).forEach(session::persist));
    }

    static Stream<Function<Item, Object>> containers() {
        return Stream.of(
                item -> item,
                item -> new Item[] {item},
                item -> Map.of("first", List.of(Optional.of(item))),
                Command::new,
                item -> new HttpEntity<>(item),
                item -> new Command(new Command(item)));
    }

    @ParameterizedTest
    @MethodSource("containers")
    void argumentIsRefreshedInsideAContainer(Function<Item, Object> container) {
        shop.inView(() -> {
            Item pen = item("pen");
            Item ink = item("ink");
            shop.jdbc.update("update item set pieces = 9");
            till.next(() -> pen.pieces--);

            till.sell(container.apply(pen));

            assertThat(ink.pieces).isEqualTo(10);
        });

        assertThat(pens()).isEqualTo(8);
    }

    @Test
    void actionRefreshesWhatItCapturesButNotTheFieldsOfABean() {
        shop.inView(() -> {
            Item pen = item("pen");
            Item ink = item("ink");
            shop.jdbc.update("update item set pieces = 9");
            till.next(() -> ink.pieces--);
            Till target = till.target();

            locks.run(LockRequest.of("stock"), () -> assertThat(List.of(pen, target))
                    .isNotEmpty());

            assertThat(List.of(pen.pieces, ink.pieces)).containsExactly(9, 10);
        });
    }

    @Test
    void viewOfALazyCollectionStaysLazy() {
        shop.rival(session -> session.persist(new Offer()));
        shop.inView(() -> {
            Offer offer = entities.find(Offer.class, 0);
            till.next(() -> {});

            till.sell(Collections.unmodifiableList(offer.tags));

            assertThat(Hibernate.isInitialized(offer.tags)).isFalse();
            assertThat(offer.tags).isEmpty();
        });
    }

    @Test
    void handleThatIsNotBoundRefreshesAndChecksUntilItsRelease() {
        shop.inView(() -> {
            Item pen = item("pen");
            takePen();
            try (LockHandle lock = locks.acquire(LockRequest.of("stock"))) {
                shop.inTransaction(() -> pen.pieces--);
            }
            assertThat(pens()).isEqualTo(8);

            till.next(() -> {});
            till.sell(List.of());
            takePen();
            assertThat(item("pen").pieces).isEqualTo(8);
        });
    }

    @Test
    void handleThatATransactionKeepsIsCheckedAtTheCommit() {
        shop.inView(() -> {
            Item pen = item("pen");
            pen.pieces--;
            takePen();

            assertThatExceptionOfType(OptimisticLockingFailureException.class)
                    .isThrownBy(() -> shop.inTransaction(
                            () -> locks.acquire(LockRequest.of("stock")).close()));
        });

        assertThat(pens()).isEqualTo(9);
    }

    /** On MySQL, a read sees what was committed before the first plain read of its transaction. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void neitherRefreshNorCheckTakesTheSnapshot(boolean isLockedInsideTransaction) {
        shop.inView(() -> {
            Item pen = item("pen");
            Item ink = item("ink");
            till.next(() -> {
                pen.pieces--;
                entities.flush();
                entities.find(Item.class, "ink", LockModeType.PESSIMISTIC_WRITE);
                shop.rival(session -> session.persist(new Item("pad")));
                assertThat(shop.number("select count(*) from item")).isEqualTo(3);
            });

            if (isLockedInsideTransaction) {
                shop.inTransaction(() -> till.sell(ink));
            } else {
                till.sell(ink);
            }
        });

        assertThat(pens()).isEqualTo(9);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void entityFromALockingReadDoesNotReturnToAnOlderSnapshot(boolean isNative) {
        shop.inTransaction(() -> {
            item("ink");
            takePen();
            Item pen = isNative
                    ? (Item) entities.createNativeQuery("select * from item where sku = 'pen' for update", Item.class)
                            .getSingleResult()
                    : entities.find(Item.class, "pen", LockModeType.PESSIMISTIC_WRITE);

            locks.run(LockRequest.of("audit").withRelease(ReleaseTime.AFTER_METHOD), () -> item(pen.sku));
            pen.pieces--;
        });

        assertThat(pens()).isEqualTo(8);
    }

    @Test
    void newTransactionSavesAnEntityOfTheSuspendedOneUnlessARivalHasChangedIt() {
        shop.inTransaction(() -> {
            Item pen = item("pen");
            till.next(() -> {
                pen.pieces--;
                entities.merge(pen);
            });
            till.sellAlone();
            till.sellAlone();
            takePen();

            assertThatExceptionOfType(OptimisticLockException.class).isThrownBy(till::sellAlone);
            entities.detach(pen);
        });

        assertThat(pens()).isEqualTo(7);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newTransactionSavesNoCollectionThatARivalHasChanged(boolean hasRival) {
        shop.rival(session -> session.persist(new Offer()));
        shop.inTransaction(() -> {
            Offer offer = entities.find(Offer.class, 0);
            Hibernate.initialize(offer.tags);
            till.next(() -> {
                offer.tags.add("own");
                entities.merge(offer);
            });

            if (hasRival) {
                shop.rival(Offer.class, 0, other -> other.tags.add("rival"));
                assertThatExceptionOfType(OptimisticLockException.class).isThrownBy(till::sellAlone);
            } else {
                till.sellAlone();
            }
            entities.detach(offer);
        });

        shop.rival(Offer.class, 0, offer -> assertThat(offer.tags).containsExactly(hasRival ? "rival" : "own"));
    }

    @Test
    void nativeQueryBeforeTheTransactionDoesNotPreventARefresh() {
        shop.inView(() -> {
            entities.createNativeQuery("select * from item", Item.class).getResultList();
            takePen();
            till.next(() -> item("pen").pieces--);

            shop.inTransaction(() -> till.sell(List.of()));
        });

        assertThat(pens()).isEqualTo(8);
    }

    @Test
    void valuesThatTheDatabaseStoresInAnotherFormAreNoConflict() {
        shop.inView(() -> {
            Offer offer = new Offer();
            shop.inTransaction(() -> entities.persist(offer));
            till.next(() -> {
                offer.code += "y";
                offer.price += 1.001;
                offer.details = offer.details.replace("1", "11");
            });

            till.sell(List.of());
            till.sell(List.of());
        });

        assertThat(shop.number("select tier from offer where code = 'xyy'")).isEqualTo(7);
    }

    @Test
    void changeOfARivalIsAConflictAlsoAfterAnOwnWrite() {
        shop.inView(() -> {
            Item pen = item("pen");
            shop.inTransaction(() -> pen.label = "blue");
            takePen();
            till.next(() -> pen.label = "red");

            assertThatExceptionOfType(OptimisticLockingFailureException.class).isThrownBy(() -> till.sell(List.of()));
        });
    }

    @Test
    void derivedFieldFollowsARefreshDespiteAPendingChangeAndARowLock() {
        shop.inView(() -> {
            entities.find(Meter.class, 0).label = "pending";
            shop.rival(Meter.class, 0, Meter::take);
            till.next(() -> entities.find(Meter.class, 0, LockModeType.PESSIMISTIC_WRITE)
                    .take());

            till.sell(List.of());
        });

        assertThat(shop.number("select reading from meter where label = 'pending'"))
                .isEqualTo(8);
    }

    @Test
    void entityWithoutATableDoesNotFailTheTransaction() {
        shop.inView(() -> {
            Object report =
                    entities.createNativeQuery("select 1 as id", Report.class).getSingleResult();
            till.next(() -> {
                assertThat(entities.find(Report.class, 1)).isSameAs(report);
                item("pen").pieces--;
            });

            till.sell(report);
        });

        assertThat(pens()).isEqualTo(9);
    }

    private Item item(String sku) {
        return entities.find(Item.class, sku);
    }

    private static void takePen() {
        shop.rival(Item.class, "pen", pen -> pen.pieces--);
    }

    private static int pens() {
        return shop.number("select pieces from item where sku = 'pen'");
    }

    @EnableTransactionManagement
    @AutoConfigurationPackage
    @ImportAutoConfiguration({
        DistlockAutoConfiguration.class,
        DistlockAdviceAutoConfiguration.class,
        DistlockTransactionAutoConfiguration.class
    })
    static class Application {}

    /** Keeps the body of its locked method in a field, which no argument shows. */
    static class Till {

        private Runnable body = () -> {};

        public void next(Runnable body) {
            this.body = body;
        }

        public Till target() {
            return this;
        }

        @DistributedLock("stock")
        @Transactional
        public void sell(Object argument) {
            body.run();
        }

        @DistributedLock("stock")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void sellAlone() {
            body.run();
        }
    }

    static final class Command {

        final Object content;

        Command(Object content) {
            this.content = content;
        }
    }

    @Entity(name = "offer")
    static class Offer {
        @Id
        int id;

        @Column(columnDefinition = "char(8)")
        String code = "x";

        @Column(columnDefinition = "decimal(10,2)")
        double price = 16.9915;

        @JdbcTypeCode(SqlTypes.JSON)
        String details = "{\"size\":1,\"a\":2}";

        @Column(insertable = false, columnDefinition = "int default 7")
        Integer tier;

        @ElementCollection
        List<String> tags = new ArrayList<>();
    }

    @Entity(name = "meter")
    static class Meter {
        @Id
        int id;

        String reading = "10";
        String label;

        @Transient
        int units;

        @PostLoad
        void parse() {
            units = Integer.parseInt(reading);
        }

        void take() {
            reading = String.valueOf(--units);
        }
    }

    @Entity(name = "report")
    static class Report {
        @Id
        int id;
    }
}
