package io.distlock.lock.interceptor.session;

import static io.distlock.lock.interceptor.session.Shop.acquireFor;
import static io.distlock.lock.interceptor.session.Shop.acquireHandle;
import static org.assertj.core.api.Assertions.assertThat;

import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.annotations.BatchSize;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.SQLRestriction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Covers eager graphs and the less common ways of reading. Buyer 1 has the purchases 1 and 2, and buyer 2 has none. */
@Tag("slow")
class ReadsUnderLockTests {

    private final Shop shop = new Shop(
            new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1"),
            Map.of(),
            Buyer.class,
            Purchase.class);
    private final EntityManager entities = shop.entities;

    @BeforeEach
    void fill() {
        shop.jdbc.update("insert into buyer (id, closed, visits) values (1, false, 0), (2, false, 0)");
        shop.jdbc.update("insert into buyer_notes (buyer_id, notes) values (1, 'a'), (1, 'b')");
        shop.jdbc.update("insert into purchase (id, buyer_id, scans) values (1, 1, 0), (2, 1, 0)");
    }

    @AfterEach
    void close() {
        shop.close();
    }

    @Test
    void bagOfASharedEagerParentGetsNoDuplicates() {
        shop.inTransaction(() -> {
            purchases();

            acquireFor();

            purchases().get(0).buyer.notes.add("c");
        });

        assertThat(shop.number("select count(*) from buyer_notes")).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void referenceToAHiddenRowKeepsItsKey(boolean isRefreshed) {
        shop.inView(() -> {
            Purchase purchase = entities.find(Purchase.class, 1);
            shop.inTransaction(() -> purchase.buyer.closed = true);

            acquireFor(isRefreshed ? List.of(purchase) : List.of());
            shop.inTransaction(() -> purchase.scans++);
        });

        assertThat(shop.number("select count(buyer_id) from purchase")).isEqualTo(2);
    }

    @Test
    void referenceThatARivalHasRemovedStaysRemovedAlthoughItsTargetIsHidden() {
        shop.inView(() -> {
            Purchase purchase = entities.find(Purchase.class, 1);
            shop.jdbc.update("update purchase set buyer_id = null");
            shop.jdbc.update("update buyer set closed = true");

            acquireFor(purchase);
            shop.inTransaction(() -> purchase.scans++);
        });

        assertThat(shop.number("select count(buyer_id) from purchase")).isZero();
    }

    @Test
    void lazyReferenceThatARivalHasPointedAtAHiddenRowIsKept() {
        shop.inView(() -> {
            Purchase purchase = entities.find(Purchase.class, 1);
            shop.jdbc.update("update buyer set closed = true where id = 2");
            shop.jdbc.update("update purchase set payer_id = 2 where id = 1");

            acquireFor(purchase);
            shop.inTransaction(() -> purchase.scans++);
        });

        assertThat(shop.number("select count(payer_id) from purchase")).isOne();
    }

    @Test
    void eagerReferenceThatARivalHasChangedIsLoaded() {
        shop.inView(() -> {
            Purchase purchase = entities.find(Purchase.class, 1);
            shop.jdbc.update("update purchase set buyer_id = 2");

            acquireHandle();

            assertThat(Hibernate.isInitialized(purchase.buyer)).isTrue();
            assertThat(purchase.buyer).isSameAs(entities.find(Buyer.class, 2));
        });
    }

    @Test
    @SuppressWarnings({"deprecation", "removal"})
    void loadOfSeveralIdsIsFresh() {
        shop.inView(() -> {
            entities.find(Purchase.class, 1);
            shop.jdbc.update("update purchase set scans = 1");

            acquireFor();

            assertThat(entities.unwrap(Session.class)
                            .byMultipleIds(Purchase.class)
                            .multiLoad(1, 2))
                    .allMatch(each -> each.scans == 1);
        });
    }

    @Test
    void elementsOfABatchOfCollectionsAreFresh() {
        shop.inView(() -> {
            Buyer buyer = purchases().get(0).buyer;
            entities.find(Buyer.class, 2);
            shop.jdbc.update("update purchase set scans = 1");

            acquireFor();

            assertThat(buyer.purchases).hasSize(2).allMatch(each -> each.scans == 1);
        });
    }

    @Test
    void formulaOfARowThatWasJustWrittenIsFresh() {
        shop.inTransaction(() -> {
            Buyer buyer = entities.find(Buyer.class, 2);
            shop.rival(
                    session -> session.createNativeQuery("insert into purchase (id, buyer_id, scans) values (3, 2, 0)")
                            .executeUpdate());

            acquireFor();
            buyer.visits++;

            assertThat(entities.createQuery("from buyer where id = 2", Buyer.class)
                            .getSingleResult()
                            .bought)
                    .isOne();
        });
    }

    @Test
    void loopOverASetWhoseHashesChangeCanLockForEachElement() {
        shop.inTransaction(() -> {
            Buyer buyer = entities.find(Buyer.class, 1);
            Hibernate.initialize(buyer.purchases);
            shop.rival(Buyer.class, 1, other -> other.visits++);

            for (Purchase each : buyer.purchases) {
                each.scans++;
                acquireFor(each);
            }
        });

        assertThat(shop.number("select sum(scans) from purchase")).isEqualTo(2);
    }

    @Test
    void collectionsOfManyEntitiesAreReadTogether() {
        IntStream.range(3, 50)
                .forEach(id -> shop.jdbc.update("insert into buyer (id, closed, visits) values (?, false, 0)", id));
        shop.inTransaction(() -> {
            entities.createQuery("from buyer b left join fetch b.purchases", Buyer.class)
                    .getResultList();
            shop.statements.clear();

            acquireHandle();

            assertThat(shop.statements).hasSize(3 + 7); // the mapping loads the purchases of 8 buyers at a time
        });
    }

    @Test
    void streamWithoutRowsRestrictsNothing() {
        shop.inTransaction(() -> {
            Buyer buyer = entities.find(Buyer.class, 2);
            try (var none = entities.createQuery("from buyer b join fetch b.purchases p where p.scans < 0", Buyer.class)
                    .getResultStream()) {
                assertThat(none.count()).isZero();
            }
            Hibernate.initialize(buyer.purchases);
            shop.rival(session -> session.createNativeQuery("update purchase set buyer_id = 2")
                    .executeUpdate());

            acquireFor(buyer);

            assertThat(buyer.purchases).hasSize(2);
        });
    }

    private List<Purchase> purchases() {
        return entities.createQuery("from purchase", Purchase.class).getResultList();
    }

    @Entity(name = "buyer")
    @SQLRestriction("closed = false")
    static class Buyer {
        @Id
        int id;

        boolean closed;
        int visits;

        @Formula("(select count(*) from purchase p where p.buyer_id = id)")
        int bought;

        @ElementCollection(fetch = FetchType.EAGER)
        List<String> notes = new ArrayList<>();

        @OneToMany(mappedBy = "buyer")
        @BatchSize(size = 8)
        Set<Purchase> purchases = new HashSet<>();
    }

    @Entity(name = "purchase")
    static class Purchase {
        @Id
        int id;

        int scans;

        @ManyToOne
        Buyer buyer;

        @ManyToOne(fetch = FetchType.LAZY)
        Buyer payer;

        @Override
        public boolean equals(Object other) {
            return other instanceof Purchase purchase && id == purchase.id && scans == purchase.scans;
        }

        @Override
        public int hashCode() {
            return Objects.hash(id, scans);
        }
    }
}
