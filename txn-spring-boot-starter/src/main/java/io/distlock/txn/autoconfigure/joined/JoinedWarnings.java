package io.distlock.txn.autoconfigure.joined;

import io.distlock.spring.ConfigurationException;
import io.distlock.spring.settings.StrictMode;
import io.distlock.txn.Transaction;
import io.distlock.txn.autoconfigure.manager.IncomingCall;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/** Reports work that joined connections cannot make atomic, or cannot run as declared. Thread-safe. */
final class JoinedWarnings {

    private static final Log logger = LogFactory.getLog(JoinedWarnings.class);

    private final StrictMode atomicity;

    /** For patterns that are often correct. */
    private final StrictMode lenient = new StrictMode(false);

    JoinedWarnings(StrictMode atomicity) {
        this.atomicity = atomicity;
    }

    void isolationIgnored(String method, String database) {
        atomicity.report(
                logger,
                "%s does not get its isolation level, because earlier work has begun the branch of '%s'."
                        .formatted(method, database),
                "Declare the level on a method that encloses all database work of the call, or in spring.datasource.hikari.transaction-isolation.");
    }

    void blockedByOwnBranch(String method, Transaction transaction, String database) {
        lenient.report(
                logger,
                ("%s runs outside the transaction of %s, and timed out on a row lock. The likely holder is that transaction, whose earlier"
                                + " work in '%s' has not committed yet.")
                        .formatted(
                                method,
                                transaction instanceof IncomingCall
                                        ? "an incoming call"
                                        : transaction.options().name(),
                                database),
                "Use propagation REQUIRED if it changes the same rows. On MySQL and MariaDB, a gap lock can also block inserts of other rows.");
    }

    void unknownRoute(Transaction transaction, String router) {
        escapes(
                transaction,
                "uses a target that was added to the routing DataSource '%s' after startup".formatted(router),
                "Give the router all of its targets when it is created, because recovery has to know every database.");
    }

    void unknownRouter(Transaction transaction, String name) {
        escapes(
                transaction,
                "uses DataSource '%s', which selects one of several pools that are not beans".formatted(name),
                "Declare the pools, or the routing DataSource inside the wrapper, as beans.");
    }

    void transactionOfRouter(Transaction transaction, String router) {
        escapes(
                transaction,
                "uses the routing DataSource '%s' in a @DSTransactional method".formatted(router),
                "Remove @DSTransactional there, because the distributed transaction already spans the databases.");
    }

    void insideExempt(Transaction transaction, String database) {
        escapes(
                transaction,
                "uses '%s' inside a transaction of an exempt DataSource".formatted(database),
                "Move that work out of the exempt DataSource's transaction, or declare REQUIRES_NEW if it is meant to be independent.");
    }

    void insideOtherManager(Transaction transaction, String database) {
        escapes(
                transaction,
                "commits work that it ran in '%s' inside an independent transaction of another manager"
                        .formatted(database),
                "Move that work out of the independent transaction, or declare REQUIRES_NEW for its own manager too.");
    }

    void connectionWithArguments(Transaction transaction) {
        escapes(
                transaction,
                "requests a connection with its own credentials or timeout",
                "Call getConnection() without arguments, on a DataSource bean for those credentials.");
    }

    void foreignConnection(Transaction transaction, String manager) {
        escapes(
                transaction,
                "commits work of '%s' on a connection that has not joined it".formatted(manager),
                "Declare the connection pool as a DataSource bean, and obtain the connection inside the transaction. If the work is"
                        + " meant to be independent, use REQUIRES_NEW or distlock.txn.local.excluded-managers.");
    }

    void otherThread(Transaction transaction) {
        lenient.report(
                logger,
                ("Transaction '%s' uses the database on the thread of an executor or circuit breaker. That work does not see the"
                                + " transaction's changes, and a rollback does not undo it.")
                        .formatted(transaction.options().name()),
                "Run only remote calls and TCC steps there, and write on the thread of the annotated method.");
    }

    void unobservedManager(Transaction transaction) {
        lenient.report(
                logger,
                ("Transaction '%s' runs SQL under a transaction manager that is not a bean with a DataSource. The SQL joins it even with"
                                + " REQUIRES_NEW, and that manager's after-commit callbacks run before the outcome is known.")
                        .formatted(transaction.options().name()),
                "Declare the manager of the database as a bean, and use it for this work.");
    }

    void unknownPool(Transaction transaction) {
        lenient.report(
                logger,
                "Transaction '%s' runs SQL on a DataSource that is not a bean. Its writes commit at once, and a rollback does not undo them."
                        .formatted(transaction.options().name()),
                "Declare the pool as a bean. If its work is meant to be independent, also name it in distlock.txn.xa.non-xa-data-sources.");
    }

    void rawPool(Transaction transaction) {
        difference(
                transaction,
                "runs SQL through a direct reference to a pool, instead of its bean. Its writes do not join, and a rollback does not undo them.",
                "Inject the DataSource bean.");
    }

    void routeOfCallback(Transaction transaction) {
        difference(
                transaction,
                "runs an after-commit callback at its end, when a routing DataSource no longer has the route of the method that registered it.",
                "If the callback uses the database, pass the routing key in its event and select the route there.");
    }

    void readOnOtherPool(Transaction transaction) {
        difference(
                transaction,
                "runs a read-only method on another pool than its earlier writes. If that is a replica, it cannot see them before the outcome.",
                "If the method depends on those writes, run it on the primary, for example by calling it from a @Transactional method.");
    }

    void sharedResourceKey(String name) {
        lenient.report(
                logger,
                "DataSource '%s' and another object are AOP proxies of the same pool. Inside a local transaction, Spring gives both the same connection."
                        .formatted(name),
                "If one of them prepares its connections differently, implement it as a DelegatingDataSource.");
    }

    void replacedTarget(String name) {
        lenient.report(
                logger,
                "The target of DataSource '%s' was replaced after startup. It does not join distributed transactions, and a rollback does not undo its writes."
                        .formatted(name),
                "Use a DataSource bean as the new target, or restart the application.");
    }

    void closedWithoutCommit(Transaction transaction, String database) {
        difference(
                transaction,
                "closes a connection of '%s' without committing its changes. They are committed, although the pool would roll them back."
                        .formatted(database),
                "Call commit() or rollback(), or run the statements in a @Transactional method.");
    }

    void executionListener(Transaction transaction, Object listener) {
        difference(
                transaction,
                "calls afterCommit of the TransactionExecutionListener %s at a local commit, which can still be rolled back."
                        .formatted(listener.getClass().getName()),
                "Use a TransactionSynchronization or @TransactionalEventListener for actions that need the outcome.");
    }

    /** Code can behave differently than it does alone. Such code is often correct, so it is never rejected. */
    void difference(Transaction transaction, String problem, String remedy) {
        lenient.report(
                logger, "Transaction '%s' %s".formatted(transaction.options().name(), problem), remedy);
    }

    void unprocessedBean(String name) {
        lenient.report(
                logger,
                ("DataSource '%s' cannot join distributed transactions, because it was created before post-processors or registered as an"
                                + " instance. A rollback does not undo its work.")
                        .formatted(name),
                "Declare it with a @Bean method on which no post-processor depends, or name it in distlock.txn.xa.non-xa-data-sources.");
    }

    /** Also dooms the transaction, because the application may catch the exception. */
    private void escapes(Transaction transaction, String what, String remedy) {
        try {
            atomicity.report(
                    logger,
                    "Transaction '%s' %s, so a rollback does not undo that work."
                            .formatted(transaction.options().name(), what),
                    remedy);
        } catch (ConfigurationException e) {
            transaction.setRollbackOnly(e);
            throw e;
        }
    }
}
