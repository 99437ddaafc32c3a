package io.distlock.generated;

import io.distlock.generated.Options.Ids;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.SequenceGenerator;
import jakarta.persistence.TableGenerator;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** An entity for each ID strategy, and an account. */
final class Entities {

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

        int balance;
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
