package io.distlock.lock.interceptor.database;

import io.distlock.digest.Sha256;
import io.distlock.jdbc.MultiWriterCluster;
import io.distlock.jdbc.Sql;
import io.distlock.jdbc.SqlDialect;
import io.distlock.lock.LockRequest;
import io.distlock.lock.engine.Acquisition;
import io.distlock.spring.ActiveSynchronizations;
import io.distlock.spring.DeferredCommit;
import io.distlock.spring.IsolationGuard;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronization;

/** The advisory locks of one transaction on PostgreSQL, MySQL or MariaDB. Confined to one thread at a time. */
final class AdvisoryTransaction implements TransactionSynchronization, IsolationGuard {

    private static final Log logger = LogFactory.getLog(AdvisoryTransaction.class);

    private static final Duration POLL = Duration.ofMillis(10);

    /** Lets a transaction that is just ending, or a concurrent one of the same holder, pass without a wait time. */
    private static final Duration WAIT_MIN = Duration.ofMillis(100);

    /** Fewer locks cost less to take again than the query for the notes of a branch. */
    private static final int NOTED_LOCKS_MIN = 8;

    private static final String POSTGRES_KEY = "hashtextextended(concat(current_schema(), CAST(? AS text)), 0)";

    /** Druid's wall filter rejects {@code current_database} in a subquery, so the row of our own session provides the database. */
    private static final String POSTGRES_HOLDER =
            """
            (SELECT min(l.pid) FROM pg_locks l JOIN pg_stat_activity own ON own.datid = l.database
                WHERE own.pid = %s AND locktype = 'advisory' AND granted AND objsubid = 1
                AND (CAST(classid AS bigint) << 32 | CAST(objid AS bigint)) = ?)""";

    private final ConnectionHolder holder;
    private final AdvisoryLocks locks;
    private final AdvisorySupport support;
    private final Connection connection;
    private final String database;
    private final boolean isMySql;
    private final String namespace;
    private final Set<Acquisition> held = new HashSet<>();

    /** Those that a rollback to a savepoint may have released. */
    private final Set<Acquisition> undone = new HashSet<>();

    /** Whether the session may have a lock that {@link #held} lacks. */
    private boolean isInDoubt;

    private boolean isEnded;

    /** The ID of the database session, from the last query. Other transactions of the same holder read it. */
    private volatile long session;

    /** The schema that was part of the keys in that query. */
    private volatile @Nullable String schema;

    AdvisoryTransaction(AdvisoryLocks locks, ConnectionHolder holder, String database, boolean isMySql)
            throws SQLException {
        this.locks = locks;
        this.support = locks.support;
        this.holder = holder;
        this.connection = holder.getConnection();
        this.database = database;
        this.isMySql = isMySql;
        // MySQL's names are global to the server. Its drivers report the database as either the catalog or the schema.
        this.namespace =
                (isMySql ? connection.getCatalog() + "/" + connection.getSchema() : "") + "/" + locks.keyPrefix;
        if (isMySql) {
            holder.requested(); // Spring then keeps the connection until the completion
        }
    }

    static @Nullable AdvisoryTransaction of(ConnectionHolder holder) {
        return ActiveSynchronizations.find(AdvisoryTransaction.class, each -> each.holder.equals(holder));
    }

    /** See {@link AdvisoryLocks#take(Object, List)}. */
    boolean take(List<Acquisition> wanted) throws SQLException {
        if (isEnded || support.isMissing(database)) {
            return false;
        }
        BranchQuota quota = locks.quotaOf(database);
        List<Acquisition> missing = missingOf(wanted, quota);
        Set<Acquisition> ofBranch = missing.size() < NOTED_LOCKS_MIN ? new HashSet<>() : heldByBranch();
        // An independent transaction passes only if it finds the one that has taken the lock.
        missing.stream().filter(each -> each.advisoryLocks().isEmpty()).forEach(ofBranch::remove);
        missing.stream().filter(ofBranch::contains).forEach(held::add);
        missing.removeIf(ofBranch::contains);
        boolean isFirst = false;
        long start = System.nanoTime();
        while (!missing.isEmpty() && !support.isMissing(database)) {
            List<Long> answers = tryLocks(missing);
            for (int i = answers.size() - 1; i >= 0; i--) {
                Acquisition each = missing.get(i);
                if (answers.get(i) == 1) {
                    isFirst |= held.add(each) && each.advisoryLockTaken(this);
                    if (quota != null) {
                        quota.admit(schema, each.key());
                    }
                    undone.remove(each);
                    ofBranch.add(each);
                    missing.remove(i);
                } else if (isHeldByPeer(each)) {
                    missing.remove(i);
                }
            }
            if (!answers.isEmpty() && !missing.isEmpty()) {
                pause(missing.get(0), Duration.ofNanos(System.nanoTime() - start));
            }
        }
        return isFirst;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    /** PostgreSQL releases the locks that were taken after the savepoint. */
    @Override
    public void savepointRollback(Object savepoint) {
        if (!isMySql) {
            undone.addAll(held);
        }
    }

    /** Precedes the application's callbacks, which may take long. */
    @Override
    public void afterCommit() {
        afterCompletion(STATUS_COMMITTED);
    }

    @Override
    public void afterCompletion(int status) {
        if (!isEnded) {
            isEnded = true;
            if (isMySql) {
                release();
                holder.released();
            }
            held.forEach(each -> each.advisoryLocks().remove(this));
        }
    }

    /** Returns the locks that this transaction lacks and has room for, in the order of their keys. */
    private List<Acquisition> missingOf(List<Acquisition> wanted, @Nullable BranchQuota quota) throws SQLException {
        List<Acquisition> missing = wanted.stream()
                .distinct()
                .filter(each -> !held.contains(each) || undone.contains(each))
                .sorted(Comparator.comparing(each -> each.key().id()))
                .collect(Collectors.toCollection(ArrayList::new));
        if (quota != null && !quota.hasRoomFor(missing.size())) {
            select("", List.of()); // reads the current schema
            missing.removeIf(each -> !quota.admit(schema, each.key()));
        }
        int room = AdvisoryLocks.KEYS_MAX - held.size();
        List<Acquisition> admitted = new ArrayList<>();
        for (Acquisition each : missing) {
            if (held.contains(each) || room-- > 0) {
                admitted.add(each);
            }
        }
        return admitted;
    }

    /** Returns the mutable set of locks that earlier local transactions have left in the same branch of a distributed transaction. */
    @SuppressWarnings("unchecked") // only this method uses that key
    private Set<Acquisition> heldByBranch() {
        return DeferredCommit.joining()
                .map(commit -> (Set<Acquisition>)
                        commit.notesOf(connection).computeIfAbsent(locks, any -> new HashSet<Acquisition>()))
                .orElseGet(HashSet::new);
    }

    /** Returns no answers if the database does not offer advisory locks. */
    private List<Long> tryLocks(List<Acquisition> missing) throws SQLException {
        Savepoint before = null;
        List<Long> answers = List.of();
        try {
            if (!isMySql && !support.hasWorked(database)) {
                before = connection.setSavepoint(); // an error would abort the transaction
            }
            answers = select(
                    isMySql ? "GET_LOCK(?, 0)" : "CAST(pg_try_advisory_xact_lock(" + POSTGRES_KEY + ") AS int)",
                    namesOf(missing));
            if (support.worked(database) && isMySql) {
                checkCluster();
            }
        } catch (SQLException e) {
            if (!support.meansMissing(database, e)) {
                isInDoubt = true;
                throw e;
            }
            support.missing(database, String.valueOf(e.getMessage()));
            if (before != null) {
                connection.rollback(before);
            } else if (!isMySql) {
                requireUsable(e);
            }
        }
        if (before != null) {
            release(before);
        }
        return answers;
    }

    /** Throws the error if it has aborted the transaction, whose commit would silently store nothing. */
    private void requireUsable(SQLException error) throws SQLException {
        try {
            Sql.execute(connection, "SELECT 1");
        } catch (SQLException aborted) {
            error.addSuppressed(aborted);
            throw error;
        }
    }

    private void release(Savepoint savepoint) throws SQLException {
        try {
            connection.releaseSavepoint(savepoint);
        } catch (SQLFeatureNotSupportedException e) {
            logger.debug("The savepoint remains until the transaction ends", e);
        }
    }

    /** The locks stay in use, because they protect an application that writes to one node. */
    private void checkCluster() {
        try {
            MultiWriterCluster.of(connection)
                    .ifPresent(cluster -> support.warn("in a %s cluster, they cover only one node".formatted(cluster)));
        } catch (SQLException e) {
            logger.debug("Cannot determine whether the database has several writers", e);
        }
    }

    /** Whether another transaction of the same holder has the lock. One of another data source may use this database too. */
    private boolean isHeldByPeer(Acquisition busy) throws SQLException {
        for (Object each : busy.advisoryLocks()) {
            if (each instanceof AdvisoryTransaction peer
                    && !equals(peer)
                    && ((peer.database.equals(database) && Objects.equals(peer.schema, schema))
                            || peer.session == blockerOf(busy))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the ID of the session that has the lock, or 0. */
    private long blockerOf(Acquisition busy) throws SQLException {
        List<Long> answer = select(isMySql ? "IS_USED_LOCK(?)" : POSTGRES_KEY, namesOf(List.of(busy)));
        return (isMySql ? answer : select(POSTGRES_HOLDER.formatted(session), answer)).get(0);
    }

    /** Waits for the next attempt, or throws. */
    private void pause(Acquisition busy, Duration waited) throws SQLException {
        Duration limit = busy.request()
                .waitTime()
                .filter(time -> !LockRequest.isUnlimited(time))
                .orElse(locks.waitTime);
        // On PostgreSQL, the attempt has taken the snapshot, which would miss the other holder's commit.
        boolean hasSnapshot = !isMySql && connection.getTransactionIsolation() > Connection.TRANSACTION_READ_COMMITTED;
        if ((waited.compareTo(limit) < 0 || waited.compareTo(WAIT_MIN) < 0)
                && !hasSnapshot
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(POLL.toNanos());
            return;
        }
        throw new AdvisoryLockBusyException(busy.key(), blockerOf(busy));
    }

    /** No lock may stay in the pool, and the only other way to release one is to end the session. */
    private void release() {
        try {
            if (!held.isEmpty() && select("RELEASE_LOCK(?)", namesOf(held)).contains(0L)) {
                isInDoubt = true;
                support.missing(database, "the session changes after a commit, as with a load-balancing driver");
            }
        } catch (SQLException | RuntimeException e) {
            isInDoubt = true;
            logger.debug("Cannot release the advisory locks, so their connection is closed", e);
        }
        try {
            if (isInDoubt) {
                connection.abort(Runnable::run);
            }
        } catch (SQLException e) {
            logger.debug("The connection of the advisory locks is already closed", e);
        }
    }

    /** MySQL allows 64 characters. */
    private List<String> namesOf(Collection<Acquisition> acquisitions) {
        return acquisitions.stream()
                .map(each -> namespace + "/" + each.key().id())
                .map(name -> isMySql ? "distlock:" + HexFormat.of().formatHex(Sha256.of(name), 0, 16) : name)
                .toList();
    }

    /** Evaluates an expression for each parameter, in one statement. NULL becomes 0. */
    private List<Long> select(String expression, List<?> parameters) throws SQLException {
        String columns = (isMySql ? "CONNECTION_ID()" : "pg_backend_pid(), current_schema()")
                + (", " + expression).repeat(parameters.size());
        try (PreparedStatement select = connection.prepareStatement(SqlDialect.LOCK_QUERY + columns)) {
            for (int i = 0; i < parameters.size(); i++) {
                select.setObject(i + 1, parameters.get(i));
            }
            List<Long> values = new ArrayList<>();
            try (ResultSet row = select.executeQuery()) {
                row.next();
                session = row.getLong(2);
                schema = isMySql ? namespace : row.getString(3);
                for (int i = 0; i < parameters.size(); i++) {
                    values.add(row.getLong(i + (isMySql ? 3 : 4)));
                }
            }
            return values;
        }
    }
}
