package io.distlock.neighbours.differential;

import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.LockModeType;
import java.util.List;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The cases of JPA. */
final class JpaCases {

    private JpaCases() {}

    static List<Case> all() {
        return List.of(
                Case.of(
                        "JPA and JDBC in one transaction",
                        w -> w.required(() -> {
                            entities(w).persist(new Note("a"));
                            entities(w).flush();
                            w.readNames();
                            seed(w).body = "changed";
                        })),
                Case.of("JPA flush fails at the commit", w -> {
                    w.required(() -> entities(w).persist(new Note("a")));
                    w.attempt(() -> w.required(() -> {
                        w.synchronize("b");
                        entities(w).persist(new Note("seed"));
                    }));
                    w.required(() -> entities(w).persist(new Note("c")));
                }),
                Case.of(
                        "JPA explicit flush fails",
                        w -> w.required(() -> {
                            entities(w).persist(new Note("seed"));
                            entities(w).flush();
                        })),
                Case.of(
                        "JPA row has vanished",
                        w -> w.required(() -> {
                            seed(w).body = "changed";
                            w.jdbc().update("DELETE FROM note WHERE name = 'seed'");
                        })),
                Case.of(
                        "JPA pessimistic lock",
                        w -> w.required(() ->
                                entities(w).find(Note.class, "seed", LockModeType.PESSIMISTIC_WRITE).body = "changed")),
                Case.of(
                        "JPA read-only does not flush",
                        w -> w.with(template -> template.setReadOnly(true), status -> seed(w).body = "changed")),
                Case.of("JPA entity of an earlier transaction", w -> {
                    Note note = w.template().execute(status -> seed(w));
                    note.body = "changed";
                    w.required(() -> w.result(seed(w).body));
                }),
                Case.of(
                        "JPA REQUIRES_NEW",
                        w -> w.required(() -> {
                            entities(w).persist(new Note("a"));
                            w.in(Propagation.REQUIRES_NEW, () -> entities(w).persist(new Note("independent")));
                        })),
                Case.of("JPA read before a transaction", w -> {
                    w.result(seed(w).body);
                    w.required(() -> seed(w).body = "changed");
                    w.result(seed(w).body);
                }),
                Case.of("JPA change without a transaction", w -> seed(w).body = "changed")
                        // The distributed method is a transaction for JPA.
                        .differs(plain -> plain.withRows("seed=changed")));
    }

    /** Does what {@code OpenEntityManagerInViewInterceptor} does, around a handler that reads before and after its work. */
    static void inView(Work work, Runnable handler) {
        EntityManagerFactory factory = work.bean(EntityManagerFactory.class);
        try (EntityManager entities = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(entities));
            seed(work);
            handler.run();
            entities.createQuery("SELECT count(n) FROM note n", Long.class).getSingleResult();
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }
    }

    private static Note seed(Work work) {
        return entities(work).find(Note.class, "seed");
    }

    private static EntityManager entities(Work work) {
        return SharedEntityManagerCreator.createSharedEntityManager(work.bean(EntityManagerFactory.class));
    }

    @Entity(name = "note")
    static class Note {

        @Id
        String name;

        String body = "new";

        Note() {}

        Note(String name) {
            this.name = name;
        }
    }
}
