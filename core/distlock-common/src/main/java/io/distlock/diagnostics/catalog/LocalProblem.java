package io.distlock.diagnostics.catalog;

import static io.distlock.diagnostics.DefaultAction.ALWAYS_REJECTED;
import static io.distlock.diagnostics.DefaultAction.NEVER_REJECTED;
import static io.distlock.diagnostics.DefaultAction.WARN;

import io.distlock.diagnostics.DefaultAction;
import io.distlock.diagnostics.Definition;
import io.distlock.diagnostics.Problem;

/** The local mode. */
public enum LocalProblem implements Problem {
    /**
     * In the local mode, an incoming call runs SQL outside {@code @Transactional}. Its writes commit at once, and stay if the caller rolls
     * back.
     */
    CALL_WITHOUT_TRANSACTION(
            WARN,
            "An incoming call ran SQL outside any @Transactional method. Its writes commit at once, and stay if the caller rolls back.",
            "Make writes a TCC participant, or set distlock.txn.services so that all SQL joins the transaction. Mark reads"
                    + " @Transactional(readOnly = true)."),

    /** In the local mode, a transaction ran SQL outside {@code @Transactional}, and then rolled back. Any writes of that SQL stay. */
    SQL_WITHOUT_TRANSACTION(
            NEVER_REJECTED,
            "Transaction '%s' ran SQL outside any @Transactional method and rolled back. Any writes of that SQL have committed and stay.",
            "Add @Transactional, with readOnly = true if it only reads, or set distlock.txn.services so that all SQL joins the"
                    + " transaction."),

    /**
     * Kafka's transaction manager is the only one, although there is a database. SQL under {@code @Transactional} commits at once, and stays
     * after a rollback.
     */
    ONLY_KAFKA_MANAGER(
            WARN,
            "The only transaction manager, '%s', is Kafka's. Database work under @Transactional therefore commits immediately, and does"
                    + " not roll back with a distributed transaction.",
            "Declare a @Primary JdbcTransactionManager bean, or remove spring.kafka.producer.transaction-id-prefix."),

    /** A transaction changes a JPA entity, but has only read-only methods. The change is not stored. */
    UNSAVED_ENTITY(
            WARN,
            "A distributed transaction changes a JPA entity, but all its @Transactional methods are read-only. The change is not stored.",
            "To store it, save the entity in a @Transactional method."),

    /**
     * A transaction has only read-only methods, but runs a bulk statement, or persists or removes an entity outside them. Its other changes
     * of entities are stored too, even those that were meant only for display.
     */
    FLUSHED_ENTITY(
            WARN,
            "A distributed transaction writes through JPA, although all its @Transactional methods are read-only. That also stores its other"
                    + " changes of entities.",
            "Write in a @Transactional method, and detach an entity before changing it for display."),

    /**
     * A native query, or a bulk statement of a read-only method, runs while changes of entities are not flushed. A writing method then joins,
     * and its flush can overwrite what that statement has written.
     */
    LATE_FLUSH(
            WARN,
            "A distributed transaction flushes changed JPA entities only after a native query or bulk statement. If that statement has"
                    + " written their rows, its changes are overwritten.",
            "If the statement writes, run it in a @Transactional method that is not read-only."),

    /**
     * A manager that is not a bean rolls back inside the local transaction of a JPA manager. The whole transaction rolls back, even if the
     * application catches the failure.
     */
    UNOBSERVED_ROLLBACK(
            NEVER_REJECTED,
            "The connection of '%s' was marked for rollback, usually by a transaction manager that is not a bean. The distributed transaction"
                    + " rolls back, because its earlier work shares that connection.",
            "Run work that may fail with REQUIRES_NEW of a manager that is a bean."),

    /**
     * A method of a JDBC manager follows JPA methods, which share one persistence context. If it changes the row of a loaded entity, that
     * entity is outdated and can overwrite the change.
     */
    SQL_AFTER_JPA(
            WARN,
            "A method of '%s' runs after JPA methods of the same distributed transaction. If it changes the row of a loaded entity, later"
                    + " JPA methods get the outdated entity, and can overwrite the change.",
            "Refresh such entities, or set distlock.txn.services so that each method has its own persistence context."),

    /** A {@code NESTED} method rolls back after it has called participants or services. Their work still commits, and a retry repeats it. */
    NESTED_ROLLBACK(
            WARN,
            "The NESTED transaction '%s' rolls back, but the participants and services that it called can still commit with '%s'. A retry"
                    + " then repeats their work, also with @Idempotent.",
            "Let its exception end the distributed transaction, or call them after the NESTED method has returned."),

    /**
     * A {@code @Transactional} method runs inside a transaction whose manager is not a bean, or is excluded. It commits with that transaction,
     * and stays after a rollback.
     */
    UNOBSERVED_MANAGER(
            WARN,
            "A method of '%s' runs inside a transaction whose manager is not a bean, or is excluded. It commits with that transaction, and"
                    + " stays if the distributed transaction rolls back.",
            "Use the bean for both."),

    /**
     * The local transaction of a read-only method was rolled back, or aborted by an ignored SQL error. Writes that followed outside
     * {@code @Transactional} are lost.
     */
    ENDED_EARLY(
            WARN,
            "The local transaction that a read-only method of '%s' began has ended early, and '%s' continues. Writes outside"
                    + " @Transactional methods are lost.",
            "Write in @Transactional methods, and do not ignore SQL errors."),

    /**
     * A JPA transaction manager does not expose its JDBC connection. The decision is not stored with its work, so a crash can split a
     * transaction.
     */
    HIDDEN_CONNECTION(
            NEVER_REJECTED,
            "Transaction manager '%s' does not expose its JDBC connection, so the decision is not stored with its work and a crash can"
                    + " split a transaction.",
            "Set a JpaVendorAdapter on the entity manager factory."),

    /**
     * A routing {@code DataSource} selects another target for a read-only, {@code SUPPORTS} or nested method. The method uses the database of
     * the first route.
     */
    ROUTE_IGNORED(
            WARN,
            "The routing DataSource of '%s' selects another target for %s, but all local work in a distributed transaction uses the"
                    + " connection of the first route.",
            "To write to several databases, set distlock.txn.services, or set distlock.txn.xa.enabled=true and use a separate DataSource"
                    + " bean for each. Use REQUIRES_NEW for reads and for work that may commit independently."),

    /** A routing {@code DataSource} selects another database for a writing method. Only one local database can take part. */
    SECOND_ROUTE(
            ALWAYS_REJECTED,
            "The routing DataSource of '%s' selects another target for %s, but all local work in a distributed transaction uses the"
                    + " connection of the first route.",
            "To write to several databases, set distlock.txn.services, or set distlock.txn.xa.enabled=true and use a separate DataSource"
                    + " bean for each. Use REQUIRES_NEW for reads and for work that may commit independently."),

    /**
     * In the local mode, an incoming call begins a writing local transaction. It cannot be prepared, so it cannot wait for the caller's
     * decision.
     */
    IN_INCOMING_CALL(
            ALWAYS_REJECTED,
            "Local transaction of '%s' cannot be a branch: transaction %s was begun by a caller, which would have to wait for it, and a"
                    + " local transaction cannot be prepared.",
            "Set distlock.txn.services in this service (or distlock.txn.xa.enabled=true for JTA). Alternatively, make the work a TCC"
                    + " participant, or use REQUIRES_NEW if it may commit even when the caller rolls back"),

    /** A transaction writes to a second local database. Neither can be prepared, so they cannot commit together. */
    SECOND_DATABASE(
            ALWAYS_REJECTED,
            "Transaction '%s' (%s) has local work of '%s' already and cannot have that of '%s' too: two plain databases cannot commit as"
                    + " one.",
            "Set distlock.txn.services (or distlock.txn.xa.enabled=true for JTA). Alternatively, make one of them a TCC participant, keep"
                    + " both in one database, or use REQUIRES_NEW for one if it may commit without the other"),

    /**
     * A writing JPA method runs inside a {@code NESTED} method of a JDBC manager. The rollback to the savepoint would leave its changes in the
     * persistence context.
     *
     * <p>Call the JPA method outside the {@code NESTED} one.
     */
    JPA_INSIDE_NESTED(
            ALWAYS_REJECTED, "A writing method of '%s' cannot run inside a NESTED method of a JDBC manager", "");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings and an enum
    private final Definition definition;

    LocalProblem(DefaultAction action, String text, String remedy) {
        this.definition = new Definition(Definition.id("local", name()), action, text, remedy);
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
