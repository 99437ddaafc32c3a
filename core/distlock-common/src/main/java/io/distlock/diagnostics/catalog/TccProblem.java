package io.distlock.diagnostics.catalog;

import static io.distlock.diagnostics.DefaultAction.ALWAYS_REJECTED;
import static io.distlock.diagnostics.DefaultAction.NEVER_REJECTED;
import static io.distlock.diagnostics.DefaultAction.REJECTED;
import static io.distlock.diagnostics.DefaultAction.WARN;

import io.distlock.diagnostics.DefaultAction;
import io.distlock.diagnostics.Definition;
import io.distlock.diagnostics.Problem;

/** TCC. */
public enum TccProblem implements Problem {
    /** A try with the fence {@code INTENT} writes in its caller's transaction. A rollback undoes those writes, and then calls cancel. */
    JOINED_WRITES(
            NEVER_REJECTED,
            "@Try method %s.%s has the fence INTENT and writes in its caller's transaction. A rollback undoes those writes, and then calls"
                    + " cancel.",
            "If cancel relies on them, write with propagation REQUIRES_NEW, or use the fence LOCAL_TX."),

    /**
     * A try with the fence {@code LOCAL_TX} calls a listed service, whose writes join the distributed transaction. A rollback would undo them and
     * then call cancel, and confirm could run before they are visible.
     */
    REMOTE_WRITES(
            REJECTED,
            "@Try method %s calls service '%s', whose writes join the distributed transaction. A rollback undoes them and then calls"
                    + " cancel, and confirm can run before they are visible.",
            "If confirm or cancel relies on them, use the fence INTENT and make the call with @DistributedTransaction(propagation ="
                    + " NOT_SUPPORTED). Otherwise, make the call outside the try."),

    /**
     * A try with the fence {@code INTENT}, or in a transaction with {@code independentCalls}, calls a listed service in the distributed
     * transaction. A rollback undoes the work of that call and then calls cancel, and confirm can run before it is visible.
     */
    JOINED_CALL(
            NEVER_REJECTED,
            "@Try method %s calls service '%s', whose work joins the distributed transaction. A rollback undoes it and then calls"
                    + " cancel, and confirm can run before it is visible.",
            "If confirm or cancel relies on it, use the fence INTENT and make the call with @DistributedTransaction(propagation ="
                    + " NOT_SUPPORTED). Otherwise, make the call outside the try."),

    /**
     * A generated client, such as a Dubbo reference, Feign client or HTTP interface, inherits the TCC annotations of its interface. If the
     * called service is a participant too, each confirm and cancel runs twice.
     */
    STUB_PARTICIPANT(
            REJECTED,
            "Bean '%s' is a generated client that inherits @TccParticipant from %s. If it calls a service that is a participant too, each"
                    + " confirm and cancel runs twice.",
            "Let open transactions finish, and move the TCC annotations from the interface to that service's class."),

    /**
     * Under JTA, a try with the fence {@code LOCAL_TX} calls a listed service. The call commits with the try, and remains if the distributed
     * transaction rolls back.
     */
    CALL_COMMITS_WITH_TRY(
            WARN,
            "@Try method %s calls service '%s' in its own JTA transaction. The call commits when the try returns, and remains if the"
                    + " distributed transaction rolls back.",
            "Unless cancel undoes the call, make it outside the try."),

    /**
     * A try fails after it has called another try or a listed service, and the transaction can continue. Those branches commit with it, and
     * a retry adds them again.
     */
    BRANCHES_OF_FAILED_TRY(
            REJECTED,
            "@Try method %s has failed after it called another try or a listed service. Those branches remain in the transaction, and a"
                    + " retry adds them again.",
            "Make those calls outside the try."),

    /**
     * A try, confirm or cancel with the fence {@code LOCAL_TX} suspends the transaction of its branch record. After a failure, a confirm or
     * cancel can take effect twice, and a try can remain without a cancel.
     */
    SEPARATE_TRANSACTION(
            REJECTED,
            "%s.%s has the propagation %s, so its work commits separately from its branch record. After a failure, a confirm or cancel"
                    + " can take effect twice, and a try can remain without a cancel.",
            "Remove the propagation: the method already runs in a transaction of its own."),

    /**
     * A try registers an after-commit callback, or publishes a transactional event. It runs at the try's local commit, even if the transaction
     * later rolls back.
     */
    CALLBACK_IN_TRY(
            REJECTED,
            "@Try method %s.%s registered the transaction callback %s. The callback sees the local commit of the try, even if the"
                    + " distributed transaction later rolls back.",
            "Publish the event or register the callback in the @Confirm or @Cancel method, or use TransactionalMessages."),

    /** A retried try belongs to a bean whose proxy is frozen, opaque or wrapped. Each attempt can be a new branch with another idempotency key. */
    RETRY_AS_NEW_BRANCH(
            REJECTED,
            "Each retry of a @Try method of %s can be a new branch with another idempotency key, because the bean's proxy is frozen,"
                    + " opaque or wrapped in another one.",
            "Retry inside the method instead"),

    /**
     * A retry annotation runs inside the local transaction of a try, confirm or cancel. The writes of a failed attempt are not rolled back
     * before the next.
     *
     * <p>On a try, use Spring's {@code @Retryable} or retry in the caller. Remove it from confirm and cancel, which are retried anyway.
     */
    RETRY_IN_ONE_TRANSACTION(
            REJECTED,
            "The retries of %s.%s run in one local transaction, so the writes of a failed attempt are not rolled back before the next.",
            "%s"),

    /** The database has open branches of a participant that the application no longer has, or messages of its former name. They stay open. */
    UNKNOWN_PARTICIPANT(
            NEVER_REJECTED,
            "%s open branches wait for participant '%s', which this application does not have: they remain open unless another application"
                    + " uses the same table.",
            "If its method, class or application has another name now, add the old one until they have ended"),

    /**
     * A try works in another schema, or for another tenant of Hibernate, than its confirm and cancel, and there is no {@code DatabaseRouting}
     * bean. They would change another tenant's data.
     */
    OTHER_SCHEMA(REJECTED, "A participant works in %s, but its confirm and cancel run in %s.", "%s"),

    /**
     * A try is routed to another database than its confirm and cancel. They would not find its branch.
     *
     * <p>Define a {@code DatabaseRouting} bean, or name a transaction manager with one database in
     * {@code distlock.txn.tcc.transaction-manager}.
     */
    OTHER_DATABASE(
            ALWAYS_REJECTED,
            "A participant cannot work in another database than its confirm and cancel: this thread is routed to %s, theirs to %s. %s",
            ""),

    /**
     * A try works in a database that {@code DatabaseRouting.all()} does not list. A rollback can skip its cancel, and a commit can stay
     * pending.
     */
    UNLISTED_DATABASE(
            REJECTED,
            "A try of %s works in database '%s', but DatabaseRouting.all() %s. Phase two and recovery search only the listed databases, so"
                    + " a rollback can skip the cancel and a commit can stay pending.",
            "Add the key to all() on every instance before its first try. If it is an alias, return the listed key from current()"),

    /** An argument of a try loses or changes data when it is stored as JSON. Confirm and cancel get another value. */
    ARGUMENT_CHANGED(
            REJECTED,
            "Arguments of '%s' do not reach confirm and cancel unchanged: argument %s is lost or changed in JSON.",
            "Declare its exact type, pass it as a separate parameter, or make the field transient if it is not needed."),

    /**
     * A try overwrites a value of an argument, changes one of its collections, or generates a value that cannot be recorded. Confirm and cancel
     * get the former value, and may update no row.
     */
    TRY_CHANGES_ARGUMENT(
            NEVER_REJECTED,
            "The try of '%s' changes its argument %s, but confirm and cancel get it as it was before.",
            "If they need the new value, return it from the try, and add an Optional of it to the parameters of both."),

    /** The class of an argument has lost or renamed a field since the try. Confirm or cancel runs without its value. */
    FIELD_REMOVED(
            NEVER_REJECTED,
            "Branch %s has recorded fields that its argument classes no longer read: %s. Confirm or cancel runs without them.",
            "Check the result, and add @JsonAlias to a renamed field."),

    /** A try, confirm or cancel caught an SQL error and continued, but PostgreSQL has aborted its transaction. The step fails. */
    IGNORED_SQL_ERROR(
            ALWAYS_REJECTED,
            "The method of branch %s has ignored a SQL error, after which PostgreSQL can only roll back.",
            "Let the exception propagate, or run that statement under a savepoint"),

    /** The arguments of a try exceed {@code distlock.txn.tcc.arguments-length-max}. They cannot be stored, so the try does not run. */
    ARGUMENTS_TOO_LARGE(
            ALWAYS_REJECTED,
            "Arguments of '%s' have more than %s characters of JSON, which is the limit:",
            "pass a key instead of the data");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings and an enum
    private final Definition definition;

    TccProblem(DefaultAction action, String text, String remedy) {
        this.definition = new Definition(Definition.id("tcc", name()), action, text, remedy);
    }

    @Override
    public Definition definition() {
        return definition;
    }

    @Override
    public boolean isLoggedEachTime() {
        return this == FIELD_REMOVED;
    }
}
