package io.distlock.generated;

import io.distlock.generated.Options.Ids;
import jakarta.persistence.CollectionTable;
import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.SequenceGenerator;
import jakarta.persistence.TableGenerator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.jspecify.annotations.Nullable;

/** An entity for each ID strategy, an account, and two entities of the second-level cache. */
final class Entities {

    /** Of the only account, product and country. */
    static final int ID = 1;

    static final int ALLOCATION_SIZE = 2;

    private Entities() {}

    static Named create(Ids ids, String name) {
        Named entity =
                switch (ids) {
                    case ASSIGNED -> new ByAssigned();
                    case AUTO -> new ByAuto();
                    case IDENTITY -> new ByIdentity();
                    case SEQUENCE -> new BySequence();
                    case TABLE -> new ByTable();
                    case UUID -> new ByUuid();
                };
        entity.name = name;
        return entity;
    }

    @MappedSuperclass
    static class Named {
        String name = "";
    }

    @Entity(name = "account")
    static class Account {
        @Id
        int id;

        @Column(updatable = false)
        String home = "";

        String history = "";
    }

    @Entity(name = "product")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Product {
        @Id
        int id;

        String history = "";

        @ElementCollection(fetch = FetchType.EAGER)
        @CollectionTable(name = "tag")
        @Column(name = "name", nullable = false)
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<String> tags = new HashSet<>();

        static Product of(EntityManager entities) {
            return Objects.requireNonNull(entities.find(Product.class, ID));
        }

        List<String> labels() {
            return Stream.concat(Journal.labelsIn(history).stream(), tags.stream())
                    .sorted()
                    .toList();
        }
    }

    @Entity(name = "country")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Country {
        @Id
        int id;

        @ElementCollection(fetch = FetchType.EAGER)
        @CollectionTable(name = "country_language")
        @Column(name = "name")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<String> languages = new HashSet<>();
    }

    @Entity(name = "by_assigned")
    static class ByAssigned extends Named {
        @Id
        String id = UUID.randomUUID().toString();
    }

    @Entity(name = "by_auto")
    static class ByAuto extends Named {
        @Id
        @GeneratedValue(generator = "auto_ids")
        @SequenceGenerator(name = "auto_ids", sequenceName = "auto_ids", allocationSize = ALLOCATION_SIZE)
        long id;
    }

    @Entity(name = "by_identity")
    static class ByIdentity extends Named {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        long id;
    }

    @Entity(name = "by_sequence")
    static class BySequence extends Named {
        @Id
        @GeneratedValue(strategy = GenerationType.SEQUENCE, generator = "sequence_ids")
        @SequenceGenerator(name = "sequence_ids", sequenceName = "sequence_ids", allocationSize = ALLOCATION_SIZE)
        long id;
    }

    @Entity(name = "by_table")
    static class ByTable extends Named {
        @Id
        @GeneratedValue(strategy = GenerationType.TABLE, generator = "table_ids")
        @TableGenerator(name = "table_ids", table = "table_ids", allocationSize = ALLOCATION_SIZE)
        long id;
    }

    @Entity(name = "by_uuid")
    static class ByUuid extends Named {
        @Id
        @GeneratedValue(strategy = GenerationType.UUID)
        @Nullable
        String id;
    }
}
