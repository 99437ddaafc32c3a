package io.distlock.txn.autoconfigure.xa;

import io.distlock.spring.settings.StrictMode;
import jakarta.persistence.EntityManager;
import java.io.Serial;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import org.apache.commons.logging.LogFactory;
import org.hibernate.FlushMode;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.SessionImplementor;
import org.springframework.orm.jpa.EntityManagerProxy;

/**
 * Lets an open-in-view session flush only inside the writing methods of an incoming call, and reports the changes that are written
 * elsewhere. Confined to the thread of the call.
 */
final class HibernateFlushing {

    private final StrictMode strict;
    private final IdentityHashMap<SessionImplementor, FlushMode> paused = new IdentityHashMap<>();

    HibernateFlushing(StrictMode strict) {
        this.strict = strict;
    }

    void pause(EntityManager manager) {
        sessionOf(manager).ifPresent(session -> {
            paused.putIfAbsent(session, session.getHibernateFlushMode());
            session.setHibernateFlushMode(FlushMode.MANUAL);
        });
    }

    void resume(EntityManager manager) {
        sessionOf(manager)
                .filter(paused::containsKey)
                .ifPresent(session -> session.setHibernateFlushMode(paused.remove(session)));
    }

    /** An explicit {@code persist} or {@code remove} is never dropped, although it would fail if the handler were called alone. */
    void beforeVote(List<EntityManager> usedOutsideMethods) {
        paused.forEach((session, mode) -> {
            if (session.isOpenOrWaitingForAutoClose() && mayHaveQueuedActions(session)) {
                session.setHibernateFlushMode(mode);
                session.addEventListeners(new ChangeListener(strict));
            }
        });
        usedOutsideMethods.forEach(this::reportChanges);
    }

    /** Reports the modified entities that later flushes find. */
    void reportChanges(EntityManager manager) {
        sessionOf(manager).ifPresent(session -> session.addEventListeners(new ChangeListener(strict)));
    }

    @SuppressWarnings("removal") // isDirty() rejects a closed session
    private static boolean mayHaveQueuedActions(SessionImplementor session) {
        try {
            return session.getActionQueue().hasAnyQueuedActions();
        } catch (LinkageError removed) {
            return true;
        }
    }

    /** Unlike {@code unwrap}, this also works after open-in-view has closed the session. */
    private static Optional<SessionImplementor> sessionOf(EntityManager manager) {
        EntityManager target = manager instanceof EntityManagerProxy proxy ? proxy.getTargetEntityManager() : manager;
        return target instanceof SessionImplementor session ? Optional.of(session) : Optional.empty();
    }

    private static final class ChangeListener implements SessionEventListener {

        @Serial
        private static final long serialVersionUID = 1L;

        private final transient StrictMode strict;

        ChangeListener(StrictMode strict) {
            this.strict = strict;
        }

        @Override
        public void dirtyCalculationEnd(boolean dirty) {
            if (dirty) {
                strict.report(
                        LogFactory.getLog(HibernateFlushing.class),
                        "An incoming call changed a JPA entity outside any @Transactional method. Its branch writes that change, which a call without a"
                                + " distributed transaction would not.",
                        "Move the change into a @Transactional method, or load the entity in a read-only one if it must not be written.");
            }
        }
    }
}
