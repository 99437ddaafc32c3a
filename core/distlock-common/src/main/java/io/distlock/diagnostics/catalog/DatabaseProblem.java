package io.distlock.diagnostics.catalog;

import static io.distlock.diagnostics.DefaultAction.ALWAYS_REJECTED;
import static io.distlock.diagnostics.DefaultAction.NEVER_REJECTED;
import static io.distlock.diagnostics.DefaultAction.REJECTED;
import static io.distlock.diagnostics.DefaultAction.WARN;

import io.distlock.diagnostics.DefaultAction;
import io.distlock.diagnostics.Definition;
import io.distlock.diagnostics.Problem;

/** Databases, pools and the decision log. */
public enum DatabaseProblem implements Problem {
    /** MariaDB's driver has {@code transactionReplay=true} with XA. If the response to a commit is lost, the work is applied twice. */
    TRANSACTION_REPLAY(
            REJECTED,
            "XA data source '%s' has transactionReplay=true: if the response to XA COMMIT is lost, the driver applies the work twice.",
            "Remove transactionReplay from its URL or driver properties."),

    /**
     * A MySQL or MariaDB server with XA branches does not flush each commit. A crash of its machine can lose a branch that the other
     * participants have committed.
     */
    UNFLUSHED_COMMITS(
            NEVER_REJECTED,
            "The database behind '%s' acknowledges commits before flushing them (%s), so a crash of its machine can split transactions.",
            "Set innodb_flush_log_at_trx_commit and sync_binlog to 1."),

    /**
     * A service that accepts calls keeps its log in a database that cannot prepare transactions. Its own transactions work, but incoming calls
     * that write fail.
     *
     * <p>On PostgreSQL, set {@code max_prepared_transactions} to the number of branches that can be prepared at once, such as 200, and restart the server.
     */
    CANNOT_PREPARE(WARN, "Calls from other services' transactions will fail: %s.", "%s"),

    /**
     * PostgreSQL has reached {@code max_prepared_transactions}, and the transaction rolls back. A prepared branch holds no connection, so only
     * the initiator limits how many there are. One without a database admits as many as it has threads.
     */
    TOO_MANY_PREPARED(
            ALWAYS_REJECTED,
            "%s",
            "Set max_prepared_transactions to at least the concurrent transactions times their branches on this server, or limit the"
                    + " initiator's concurrency with Spring's @ConcurrencyLimit or a Resilience4j bulkhead"),

    /**
     * The JDBC log uses a routing or scoped {@code DataSource}. Recovery works only if the background threads of all instances get the same
     * database.
     */
    VARIABLE_LOG(
            WARN,
            "The decision log 'jdbc' uses DataSource '%s', which %s. Transactions can only be recovered if background threads of all"
                    + " instances always get the same database.",
            "Set distlock.txn.log.jdbc.data-source to a singleton DataSource for one database."),

    /** A service log cannot reserve connections of its own. An exhausted pool delays recovery in other services. */
    SHARED_LOG_POOL(
            WARN,
            "The decision log shares the application's connections, so an exhausted pool delays recovery in other services.",
            "Use a singleton HikariCP or Druid pool, or set distlock.txn.log.jdbc.url."),

    /**
     * A pool has one connection, and a TCC participant uses it. The participant waits for the connection of the local transaction.
     *
     * <p>Give the pool at least three connections.
     */
    SINGLE_CONNECTION(
            WARN, "The pool of %s has one connection: a participant cannot work in it alongside local work", ""),

    /** Distributed transactions hold all connections of a pool that are not reserved for participants and the log. A further one times out. */
    POOL_EXHAUSTED(
            ALWAYS_REJECTED,
            "Too much local work in distributed transactions: none of it ended within %s ms, and the rest of the pool's %s connections is"
                    + " for participants and the log.",
            "Make the pool larger, or the work shorter"),

    /**
     * Hibernate releases its connection during a commit that waits for a synchronous standby. A cancelled wait goes unnoticed, and a failover
     * can split a transaction.
     *
     * <p>The managers of TCC participants are checked at startup. With another JPA provider, or a standby that is added later, it only warns.
     */
    CONNECTION_RELEASED_EARLY(
            REJECTED,
            "Transaction manager '%s' releases its connection during the commit, which hides a cancelled wait for the synchronous standby."
                    + " A failover can then split a transaction.",
            "Set hibernate.connection.handling_mode to DELAYED_ACQUISITION_AND_HOLD, which is Spring's default"),

    /** The ZooKeeper log has a connect string, and the application has a {@code CuratorFramework} bean. The log uses the bean's servers. */
    UNUSED_CONNECT_STRING(
            REJECTED,
            "distlock.txn.log.zookeeper.connect-string has no effect: the log uses the CuratorFramework bean '%s'.",
            "Remove the property or the bean."),

    /** The root node of the log on ZooKeeper is open, because its creator had no shared login. Any client can change decisions. */
    OPEN_ZOOKEEPER(
            WARN,
            "Every client that reaches ZooKeeper at %s can change decisions below %s.",
            "Log in with a SASL name without a host, or distlock.txn.log.zookeeper.auth.credentials, and close the existing nodes with setAcl -R.");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings and an enum
    private final Definition definition;

    DatabaseProblem(DefaultAction action, String text, String remedy) {
        this.definition = new Definition(Definition.id("database", name()), action, text, remedy);
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
