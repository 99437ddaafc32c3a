package io.distlock.lock.interceptor.session;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.hibernate.Hibernate;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.event.spi.MergeContext;
import org.hibernate.event.spi.MergeEvent;
import org.hibernate.event.spi.MergeEventListener;
import org.jspecify.annotations.Nullable;

/**
 * Fails the merge of an earlier entity into another session if its row has changed. Under {@code REQUIRES_NEW}, {@code save} writes an entity of
 * the suspended session in that way, so the flush of that session would come too late. Runs after Hibernate's own listener. Thread-safe.
 */
final class MergeCheck implements MergeEventListener {

    @SuppressWarnings("ThreadLocalUsage") // each session factory has its own
    private final ThreadLocal<@Nullable List<WeakReference<LockedSession>>> ofThread = new ThreadLocal<>();

    /** Adds a session in which the calling thread has acquired a lock. */
    void watch(LockedSession state) {
        List<WeakReference<LockedSession>> watched = new ArrayList<>(List.of(new WeakReference<>(state)));
        for (LockedSession other : watched()) {
            if (!other.equals(state)) {
                watched.add(new WeakReference<>(other));
            }
        }
        ofThread.set(watched);
    }

    @Override
    public void onMerge(MergeEvent event, MergeContext copied) {
        onMerge(event);
    }

    @Override
    public void onMerge(MergeEvent event) {
        List<LockedSession> watched = watched();
        if (watched.isEmpty()
                || !Hibernate.isInitialized(event.getOriginal())
                || !Hibernate.isInitialized(event.getResult())) {
            return;
        }
        SessionImplementor session = event.getSession();
        Object original = Hibernate.unproxy(event.getOriginal());
        EntityEntry target = session.getPersistenceContextInternal().getEntry(Hibernate.unproxy(event.getResult()));
        for (LockedSession state : watched) {
            if (target != null
                    && target.isExistsInDatabase()
                    && !state.session().equals(session)) {
                state.verifyMerge(original, target, session);
            }
        }
    }

    private List<LockedSession> watched() {
        List<WeakReference<LockedSession>> references = ofThread.get();
        if (references == null) {
            return List.of();
        }
        List<LockedSession> watched = new ArrayList<>();
        for (WeakReference<LockedSession> reference : references) {
            LockedSession state = reference.get();
            if (state != null && state.isLockedByThisThread()) {
                watched.add(state);
            }
        }
        return watched;
    }
}
