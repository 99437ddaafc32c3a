package io.distlock.lock.interceptor.session;

import io.distlock.spring.LibraryInternals;
import java.util.stream.Stream;
import org.mybatis.spring.SqlSessionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** Clears MyBatis's session cache, and reloads Hibernate's entities, once a thread has acquired a lock. Thread-safe. */
public final class SessionCaches {

    /** Whether Hibernate and Spring ORM are present, which {@link BoundSession} needs. */
    public static final boolean HAS_HIBERNATE =
            isPresent("org.hibernate.Session") && isPresent("org.springframework.orm.jpa.EntityManagerHolder");

    private static final boolean HAS_MYBATIS = isPresent("org.mybatis.spring.SqlSessionHolder");

    /** Fails if the version of Hibernate lacks a method that the reload calls. */
    public SessionCaches() {
        if (HAS_HIBERNATE) {
            LibraryInternals internals = LibraryInternals.of("Hibernate");
            Stream.of("EarlierEntities", "EarlierEntity", "RowQuery", "StoredCollection", "ValueComparison")
                    .forEach(name -> internals.calledBy(SessionCaches.class.getPackageName() + "." + name));
            internals.require("Locks");
        }
    }

    /** Refreshes all sessions that are bound to the calling thread. Idempotent. Runs no statement unless a session has entities. */
    public void refresh() {
        if (HAS_MYBATIS || HAS_HIBERNATE) {
            for (Object resource :
                    TransactionSynchronizationManager.getResourceMap().values().toArray()) {
                if (HAS_MYBATIS && resource instanceof SqlSessionHolder holder) {
                    holder.getSqlSession().clearCache();
                } else if (HAS_HIBERNATE) {
                    EarlierEntities.refresh(resource);
                }
            }
        }
    }

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, SessionCaches.class.getClassLoader());
    }
}
