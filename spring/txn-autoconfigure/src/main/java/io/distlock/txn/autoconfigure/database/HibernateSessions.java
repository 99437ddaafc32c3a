package io.distlock.txn.autoconfigure.database;

import io.distlock.spring.LibraryInternals;
import jakarta.persistence.PersistenceException;
import java.util.List;
import java.util.Locale;
import org.apache.commons.logging.LogFactory;
import org.hibernate.ConnectionReleaseMode;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
import org.jspecify.annotations.Nullable;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Releases the connections of idle Hibernate sessions, such as those of open-in-view. With Spring's usual settings they would keep them
 * while this thread waits for participants that need one. They get another when they need it. Spring does the same with its own manager for
 * Hibernate.
 */
public final class HibernateSessions {

    /** Whether JPA and Spring's support for it are on the class path. */
    public static final boolean HAS_JPA = isPresent("org.springframework.orm.jpa.EntityManagerHolder")
            && isPresent("jakarta.persistence.EntityManager");

    private static final boolean ARE_POSSIBLE = isPresent("org.springframework.orm.jpa.EntityManagerHolder")
            && isPresent("org.hibernate.engine.spi.SharedSessionContractImplementor");

    private HibernateSessions() {}

    /** Those of this thread. */
    public static void disconnectIdle() {
        if (ARE_POSSIBLE) {
            OfHibernate.disconnectIdle();
        }
    }

    /** Whether a resource of the thread holds a persistence context. */
    public static boolean isPersistenceContext(@Nullable Object resource) {
        return ARE_POSSIBLE && resource instanceof EntityManagerHolder;
    }

    /** Whether the manager's connection is back in its pool when a commit returns. */
    static boolean releasesConnectionAtCommit(Object manager) {
        return ARE_POSSIBLE && OfHibernate.releasesConnectionAtCommit(manager);
    }

    /** Returns the table of one of Hibernate's query spaces, unqualified and in lower case. */
    public static String tableOf(String space) {
        return space.substring(space.lastIndexOf('.') + 1)
                .replace("\"", "")
                .replace("`", "")
                .toLowerCase(Locale.ROOT);
    }

    /** Warns if Hibernate is present, but lacks a method that the named class calls. */
    public static void checkInternals(String caller) {
        if (ARE_POSSIBLE) {
            LibraryInternals.of("Hibernate")
                    .calledBy(caller)
                    .checkOrWarn(
                            LogFactory.getLog(HibernateSessions.class),
                            "Distributed transactions that use JPA can fail with a LinkageError.");
        }
    }

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, HibernateSessions.class.getClassLoader());
    }

    /** Apart, because its classes may be missing. */
    private static final class OfHibernate {

        static void disconnectIdle() {
            for (Object resource : List.copyOf(
                    TransactionSynchronizationManager.getResourceMap().values())) {
                if (resource instanceof EntityManagerHolder holder
                        && holder.getEntityManager().isOpen()) {
                    disconnectIfIdle(holder);
                }
            }
        }

        static boolean releasesConnectionAtCommit(Object manager) {
            return manager instanceof JpaTransactionManager jpa
                    && jpa.getEntityManagerFactory() instanceof EntityManagerFactoryInfo info
                    && info.getNativeEntityManagerFactory() instanceof SessionFactoryImplementor sessions
                    && sessions.getSessionFactoryOptions()
                                    .getPhysicalConnectionHandlingMode()
                                    .getReleaseMode()
                            != ConnectionReleaseMode.ON_CLOSE;
        }

        private static void disconnectIfIdle(EntityManagerHolder holder) {
            SharedSessionContractImplementor session;
            try {
                session = holder.getEntityManager().unwrap(SharedSessionContractImplementor.class);
            } catch (PersistenceException e) {
                return; // of somebody else
            }
            if (!session.isTransactionInProgress()) {
                LogicalConnectionImplementor connection =
                        session.getJdbcCoordinator().getLogicalConnection();
                if (connection.isPhysicallyConnected()
                        && !connection.getResourceRegistry().hasRegisteredResources()) {
                    connection.manualDisconnect();
                }
            }
        }
    }
}
