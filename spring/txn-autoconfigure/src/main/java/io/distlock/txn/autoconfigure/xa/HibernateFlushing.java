package io.distlock.txn.autoconfigure.xa;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.JtaProblem;
import jakarta.persistence.EntityManager;
import java.io.Serial;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import org.hibernate.FlushMode;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.SessionImplementor;
import org.springframework.orm.jpa.EntityManagerProxy;

/**
 * Lets an open-in-view session flush only inside the writing methods of an incoming call, and reports the changes that are written
 * elsewhere. Confined to the thread of the call.
 */
final class HibernateFlushing {

    private final Problems problems;
    private final IdentityHashMap<SessionImplementor, FlushMode> paused = new IdentityHashMap<>();

    HibernateFlushing(Problems problems) {
        this.problems = problems;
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
                session.addEventListeners(new ChangeListener(problems));
            }
        });
        usedOutsideMethods.forEach(this::reportChanges);
    }

    /** Reports the modified entities that later flushes find. */
    void reportChanges(EntityManager manager) {
        sessionOf(manager).ifPresent(session -> session.addEventListeners(new ChangeListener(problems)));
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

        private final transient Problems problems;

        ChangeListener(Problems problems) {
            this.problems = problems;
        }

        @Override
        public void dirtyCalculationEnd(boolean dirty) {
            if (dirty) {
                problems.report(JtaProblem.ENTITY_OUTSIDE_TRANSACTION);
            }
        }
    }
}
