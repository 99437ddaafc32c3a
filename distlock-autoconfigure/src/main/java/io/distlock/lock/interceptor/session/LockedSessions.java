package io.distlock.lock.interceptor.session;

import io.distlock.spring.ConfigurationException;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.service.Service;
import org.hibernate.service.UnknownServiceException;
import org.jspecify.annotations.Nullable;

/**
 * The Hibernate service that finds the state of a session. Only the session refers to its state strongly, so one that is never closed does not
 * leak. Thread-safe.
 */
@SuppressWarnings("serial") // Hibernate serializes no service
final class LockedSessions implements Service {

    private final Map<Object, Entry> byToken = new ConcurrentHashMap<>();
    private final ReferenceQueue<LockedSession> collected = new ReferenceQueue<>();

    /** The names of entities. One that only native queries load need not have a table. */
    private final Set<String> loadedNatively = ConcurrentHashMap.newKeySet();

    private final Set<String> withTable = ConcurrentHashMap.newKeySet();

    private final MergeCheck merges = new MergeCheck();
    private volatile boolean hasListeners;

    /** Fails unless Hibernate has found both of our Java services, because no entity would be checked. */
    static LockedSessions required(SessionFactoryImplementor factory) {
        LockedSessions sessions = of(factory);
        if (sessions == null || !sessions.hasListeners) {
            throw new ConfigurationException(
                    "Locks cannot protect JPA entities, because Hibernate has not loaded the Java services of distlock-autoconfigure",
                    "Keep its files in META-INF/services. If you merge jars, merge these files too.");
        }
        return sessions;
    }

    /** Returns null if Hibernate has not found {@link SessionServices}, which a merged jar can cause. */
    static @Nullable LockedSessions of(SessionFactoryImplementor factory) {
        try {
            return factory.getServiceRegistry().getService(LockedSessions.class);
        } catch (UnknownServiceException e) {
            return null;
        }
    }

    MergeCheck merges() {
        return merges;
    }

    void listenersAdded() {
        hasListeners = true;
    }

    /** Returns null for most sessions, which need no state. */
    @Nullable
    LockedSession find(SessionImplementor session) {
        Entry entry = byToken.isEmpty() ? null : byToken.get(session.getSessionToken());
        return entry == null ? null : entry.get();
    }

    LockedSession obtain(SessionImplementor session) {
        LockedSession known = find(session);
        if (known != null) {
            return known;
        }
        for (Object gone = collected.poll(); gone != null; gone = collected.poll()) {
            byToken.remove(((Entry) gone).token);
        }
        LockedSession created = new LockedSession(session, this);
        session.addEventListeners(created);
        byToken.put(session.getSessionToken(), new Entry(session.getSessionToken(), created, collected));
        return created;
    }

    void closed(SessionImplementor session) {
        byToken.remove(session.getSessionToken());
    }

    void loadedNatively(String entityName) {
        if (!loadedNatively.contains(entityName)) {
            loadedNatively.add(entityName);
        }
    }

    boolean mayLackTable(String entityName) {
        return loadedNatively.contains(entityName) && !withTable.contains(entityName);
    }

    void hasTable(String entityName) {
        withTable.add(entityName);
    }

    private static final class Entry extends WeakReference<LockedSession> {

        private final Object token;

        Entry(Object token, LockedSession state, ReferenceQueue<LockedSession> queue) {
            super(state, queue);
            this.token = token;
        }
    }
}
