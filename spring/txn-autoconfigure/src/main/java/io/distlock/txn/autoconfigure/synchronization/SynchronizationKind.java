package io.distlock.txn.autoconfigure.synchronization;

import java.util.List;
import java.util.stream.Stream;
import org.springframework.transaction.support.TransactionSynchronization;

/** What a synchronization is for. Libraries keep these classes private, so they are recognized by name; the first match counts. */
public enum SynchronizationKind {
    /** Keeps a JDBC connection on the thread. */
    CONNECTION("org.springframework.jdbc.datasource.DataSourceUtils$ConnectionSynchronization"),
    OTHER_JDBC("org.springframework.jdbc."),
    /** Keeps a shared {@code EntityManager} on the thread. */
    PERSISTENCE_CONTEXT(
            "org.springframework.orm.jpa.EntityManagerFactoryUtils$TransactionalEntityManagerSynchronization"),
    OTHER_ORM("org.springframework.orm."),
    MYBATIS_SESSION("org.mybatis."),
    SPRING_DATA("org.springframework.data."),
    CACHE("org.springframework.cache."),
    /** Runs a {@code @TransactionalEventListener}. */
    EVENT_LISTENER("org.springframework.transaction.event."),
    /** For example, that of a Kafka producer. */
    OTHER_SPRING("org.springframework."),
    LOCK("io.distlock.lock."),
    APPLICATION("");

    private static final String SPRING = "org.springframework.";
    private static final List<SynchronizationKind> ALL = List.of(values());

    private final String prefix;

    SynchronizationKind(String prefix) {
        this.prefix = prefix;
    }

    public static SynchronizationKind of(TransactionSynchronization synchronization) {
        String type = synchronization.getClass().getName();
        for (SynchronizationKind kind : ALL) {
            if (type.startsWith(kind.prefix)) {
                return kind;
            }
        }
        return APPLICATION;
    }

    /** The private classes that are recognized by their full name. */
    static List<String> nestedClasses() {
        return List.of(CONNECTION.prefix, PERSISTENCE_CONTEXT.prefix);
    }

    /** Whether a JTA synchronization only releases sessions and cache entries, which is correct for either outcome. */
    public static boolean isJtaResourceManager(Object synchronization) {
        return Stream.of("org.hibernate.", "org.messaginghub.")
                .anyMatch(synchronization.getClass().getName()::startsWith);
    }

    public boolean matches(TransactionSynchronization synchronization) {
        return of(synchronization) == this;
    }

    /** Whether it closes connections or sessions of the thread. */
    public boolean isDataAccess() {
        return isOrm() || isJdbcSession() || this == OTHER_JDBC;
    }

    /** Whether it keeps a connection, and with it a route, without JPA. */
    public boolean isJdbcSession() {
        return this == CONNECTION || this == MYBATIS_SESSION;
    }

    public boolean isOrm() {
        return this == PERSISTENCE_CONTEXT || this == OTHER_ORM;
    }

    public boolean isOfSpring() {
        return prefix.startsWith(SPRING);
    }

    public boolean runsApplicationCode() {
        return this == EVENT_LISTENER || this == APPLICATION;
    }

    /** Whether it is meant to follow the local commit of a TCC try, which makes the try's rows visible. */
    public boolean followsLocalCommit() {
        return isOrm() || this == SPRING_DATA || this == CACHE || this == LOCK;
    }
}
