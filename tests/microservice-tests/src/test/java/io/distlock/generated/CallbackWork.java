package io.distlock.generated;

import io.distlock.generated.Callbacks.Actions;
import io.distlock.generated.Observation.Aspect;
import io.distlock.generated.Options.Ids;
import io.distlock.generated.Options.Listener;
import io.distlock.generated.Options.Phase;
import jakarta.persistence.EntityManagerFactory;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.support.TransactionTemplate;

/** The operations that register callbacks. Confined to one thread at a time. */
final class CallbackWork {

    private final ApplicationContext beans;
    private final Journal journal;
    private final Supplier<TransactionTemplate> independentTemplate;

    CallbackWork(ApplicationContext beans, Journal journal, Supplier<TransactionTemplate> independentTemplate) {
        this.beans = beans;
        this.journal = journal;
        this.independentTemplate = independentTemplate;
    }

    void publish(Listener listener) {
        beans.publishEvent(actions("listener", listener));
    }

    void queue(Phase phase) {
        Callbacks.queue(
                actions("queue", phase == Phase.BEFORE_COMMIT ? Listener.INSERTS_BEFORE_COMMIT : Listener.OBSERVES));
    }

    void register() {
        Callbacks.register(actions("synchronization", Listener.OBSERVES));
    }

    void mailAfterCommit() {
        Tenant.mailAfterCommit(beans.getBean(Tenant.Mailer.class));
    }

    private Actions actions(String shape, Listener listener) {
        String label = journal.label();
        JdbcTemplate jdbc = beans.getBean(JdbcTemplate.class);
        TransactionTemplate independent = independentTemplate.get();
        Consumer<String> called = phase -> journal.add(Aspect.CALLBACKS, label + " " + shape + " " + phase);
        return new Actions(
                () -> {
                    if (listener == Listener.INSERTS_BEFORE_COMMIT) {
                        jdbc.update(SqlWork.insertOf(label));
                    } else if (listener == Listener.PERSISTS_BEFORE_COMMIT) {
                        SharedEntityManagerCreator.createSharedEntityManager(beans.getBean(EntityManagerFactory.class))
                                .persist(Entities.create(Ids.ASSIGNED, label));
                    }
                },
                () -> {
                    if (listener == Listener.INSERTS_AFTER_COMMIT) {
                        // The prefix keeps select() from seeing a row that may be written later than alone.
                        independent.executeWithoutResult(
                                status -> jdbc.update(SqlWork.insertOf("receipt of " + label)));
                    }
                    called.accept("committed");
                },
                () -> called.accept("rolled back"),
                () -> called.accept("completed"));
    }
}
