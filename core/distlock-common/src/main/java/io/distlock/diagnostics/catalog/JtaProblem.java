package io.distlock.diagnostics.catalog;

import static io.distlock.diagnostics.DefaultAction.ALWAYS_REJECTED;
import static io.distlock.diagnostics.DefaultAction.NEVER_REJECTED;
import static io.distlock.diagnostics.DefaultAction.REJECTED;
import static io.distlock.diagnostics.DefaultAction.WARN;

import io.distlock.diagnostics.DefaultAction;
import io.distlock.diagnostics.Definition;
import io.distlock.diagnostics.Problem;

/** JTA. */
public enum JtaProblem implements Problem {
    /** A local transaction manager on an XA {@code DataSource} is used in a distributed transaction. Its work cannot join. */
    LOCAL_TRANSACTION(
            ALWAYS_REJECTED,
            "Transaction manager '%s' runs local transactions on an XA DataSource, which cannot join a distributed transaction.",
            "Remove that bean: distlock.txn.xa.enabled=true provides a JtaTransactionManager"),

    /** A method declares an isolation level after earlier work of the incoming call has opened the connection. It runs at the earlier level. */
    ISOLATION_IGNORED(
            REJECTED,
            "%s does not get its isolation level, because earlier work of the same incoming call has opened the connection.",
            "Declare the level on a method that encloses all database work of the call, or in"
                    + " spring.datasource.hikari.transaction-isolation."),

    /**
     * An incoming call changes a JPA entity outside {@code @Transactional}. The change is stored, although it would not be without a
     * distributed transaction.
     */
    ENTITY_OUTSIDE_TRANSACTION(
            REJECTED,
            "An incoming call changed a JPA entity outside any @Transactional method. Its branch writes that change, which a call without"
                    + " a distributed transaction would not.",
            "Move the change into a @Transactional method, or load the entity in a read-only one if it must not be written."),

    /** A method declares propagation {@code NESTED}. It will fail inside a transaction, because JTA has no savepoints. */
    NESTED_METHOD(
            WARN,
            "%s declares propagation NESTED, which fails inside a transaction because JTA has no savepoints.",
            "Use REQUIRED, or REQUIRES_NEW if its work may commit independently."),

    /** A method with propagation {@code NESTED} is called inside a transaction. JTA has no savepoints. */
    NESTED_CALL(
            ALWAYS_REJECTED,
            "%s declares propagation NESTED, which fails inside a transaction because JTA has no savepoints.",
            "Use REQUIRED, or REQUIRES_NEW if its work may commit independently."),

    /** The handler of an incoming call calls a method with propagation {@code NESTED}. JTA has no savepoints. */
    NESTED_IN_INCOMING_CALL(
            ALWAYS_REJECTED,
            "%s declares propagation NESTED, which an incoming call of a distributed transaction does not support.",
            "Use REQUIRED"),

    /** The application declares a local transaction manager for an XA {@code DataSource}. Its methods fail in a distributed transaction. */
    LOCAL_MANAGER(
            REJECTED,
            "Transaction manager '%s' runs local transactions on an XA DataSource, so its methods fail in a distributed transaction.",
            "Remove that bean: distlock.txn.xa.enabled=true provides a JtaTransactionManager."),

    /** The application's own transaction manager replaces the JTA one. {@code @Transactional} does not cover the XA resources. */
    MANAGER_REPLACED(
            REJECTED,
            "Transaction manager '%s' replaces the JtaTransactionManager, so @Transactional does not cover the XA resources.",
            "Remove that bean, or declare it with @Bean(defaultCandidate = false) and select it by name."),

    /** The application creates its own {@code XADataSource}, and sets HikariCP's {@code data-source-properties}. They do not reach the driver. */
    POOL_PROPERTIES_UNUSED(
            WARN,
            "spring.datasource.hikari.data-source-properties does not apply to '%s', because the application creates its XADataSource.",
            "Set %s on that XADataSource."),

    /**
     * The XA driver does not accept one of HikariCP's {@code data-source-properties}, or it already has another value. That setting has no
     * effect.
     */
    DRIVER_PROPERTY_IGNORED(
            WARN,
            "%s in spring.datasource.hikari.data-source-properties have no effect on '%s': %s does not accept them, or they are already"
                    + " set to other values.",
            "Set them only in the URL or in spring.datasource.xa.properties."),

    /**
     * As {@code jta.pool-properties-unused} or {@code jta.driver-property-ignored}, for a property of TLS. Connections could be unencrypted,
     * or accept any certificate.
     */
    TLS_PROPERTY_IGNORED(
            REJECTED,
            "%s in spring.datasource.hikari.data-source-properties have no effect on '%s', so its connections may not use TLS as intended.",
            "Move them to the URL, to spring.datasource.xa.properties, or to your own XADataSource."),

    /** A statement is {@code COMMIT}, or a script with one. A rollback would not undo the changes before it. */
    COMMITTING_SCRIPT(
            REJECTED,
            "A transaction runs SQL that contains COMMIT in '%s', so a rollback would not undo its changes.",
            "Remove BEGIN and COMMIT from it, or run it with propagation NOT_SUPPORTED"),

    /**
     * {@code distlock.txn.lock-wait} is set for a database other than PostgreSQL, MySQL and MariaDB. Transactions that wait for each other
     * there end only with their timeout.
     */
    LOCK_WAIT_UNSUPPORTED(
            NEVER_REJECTED,
            "distlock.txn.lock-wait has no effect on '%s', because it supports only PostgreSQL, MySQL and MariaDB.",
            "Set a lock timeout in that database");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings and an enum
    private final Definition definition;

    JtaProblem(DefaultAction action, String text, String remedy) {
        this.definition = new Definition(Definition.id("jta", name()), action, text, remedy);
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
