package io.distlock.txn.xa;

import io.distlock.jdbc.DriverConnection;
import io.distlock.txn.Transaction;
import io.distlock.txn.conflict.DatabaseWrites;
import io.distlock.txn.conflict.TableConflicts;
import io.distlock.txn.engine.AdoptingTransaction;
import io.distlock.txn.spi.Vote;
import io.distlock.txn.sql.StatementText;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/**
 * An application's ordinary connection pool as an XA participant. PostgreSQL, MySQL, MariaDB and H2 prepare a connection with SQL, so it
 * needs no {@code XADataSource}. The package {@code joined} provides its connections. Thread-safe.
 */
public final class JoinedPool {

    /** More connections than a pool usually has. The cache is emptied beyond that, to drop those that were closed. */
    private static final int SESSIONS_MAX = 256;

    /** Bounds the memory of the texts. Their cache is emptied when it is full. */
    private static final int TEXTS_MAX = 512;

    private static final int TEXT_LENGTH_MAX = 4096;

    private final XaParticipant participant;
    private final DataSource pool;
    private final DatabaseWrites.Database database;
    private final Map<Connection, PlainSession> sessions = Collections.synchronizedMap(new IdentityHashMap<>());

    private final Map<String, StatementText> texts = new ConcurrentHashMap<>();
    private volatile int defaultIsolation = Connection.TRANSACTION_NONE;

    public JoinedPool(XaParticipant participant, DataSource pool) {
        this(participant, pool, participant.sessions());
    }

    private JoinedPool(XaParticipant participant, DataSource pool, DatabaseWrites.Database database) {
        this.participant = participant;
        this.pool = pool;
        this.database = database;
    }

    /**
     * Opens the sessions in which a participant completes and lists branches. Opening one throws {@link java.sql.SQLFeatureNotSupportedException}
     * for another database.
     */
    public static XaSource sessionsOf(Callable<Connection> connections) {
        return () -> {
            Connection connection = connections.call();
            try {
                connection.setAutoCommit(true);
                Connection physical = DriverConnection.of(connection);
                return new Session(connection, PlainSession.of(physical), physical.getNetworkTimeout());
            } catch (SQLException | RuntimeException e) {
                connection.close();
                throw e;
            }
        };
    }

    /** Lets a pool that was added at run time use this participant. Queries its database, and is empty if that cannot join. */
    public Optional<JoinedPool> shareWith(DataSource added) throws SQLException {
        try (Connection connection = added.getConnection()) {
            return AddedDatabase.of(database.name() + " (added)", connection)
                    .map(found -> new JoinedPool(participant, added, found));
        }
    }

    /** Whether recovery would find a prepared branch of this pool. If not, none may be prepared. */
    public boolean isRecoverable() {
        return !(database instanceof AddedDatabase);
    }

    public XaParticipant participant() {
        return participant;
    }

    /** Identifies the database in the checks for dependent calls. */
    public DatabaseWrites.Database database() {
        return database;
    }

    /** Creates the check for one call or transaction. */
    public TableConflicts newTableConflicts() {
        return new TableConflicts(
                isRecoverable() ? participant.sessions()::initialGrants : List::of, participant.sessions()::query);
    }

    /** Borrows a connection from the pool. */
    public Connection getConnection() throws SQLException {
        return pool.getConnection();
    }

    /** Opens a branch on a borrowed connection. */
    public XaBranch open(Transaction transaction, XAResource resource, BranchConnection connection, boolean detaches)
            throws XAException {
        return participant.open(transaction, resource, connection, detaches);
    }

    /** Takes the vote of a branch without changes before the commit, which ends it. Returns false if it has doomed the transaction. */
    public boolean endUnchanged(AdoptingTransaction transaction, XaBranch branch) throws Exception {
        if (participant.prepare(branch.id()) != Vote.READ_ONLY) {
            return false;
        }
        transaction.votedReadOnly(branch.id());
        return true;
    }

    /** The pool's isolation level, which is read only once, from a connection that still has it. */
    public int defaultIsolation(Connection unchanged) throws SQLException {
        if (defaultIsolation == Connection.TRANSACTION_NONE) {
            defaultIsolation = unchanged.getTransactionIsolation();
        }
        return defaultIsolation;
    }

    /** Cached, because an application prepares the same statements in each transaction. */
    public StatementText textOf(String sql) {
        if (texts.size() >= TEXTS_MAX) {
            texts.clear();
        }
        return sql.length() > TEXT_LENGTH_MAX ? StatementText.of(sql) : texts.computeIfAbsent(sql, StatementText::of);
    }

    /** Cached, because identifying a MySQL session takes a query. */
    public PlainSession sessionOf(Connection pooled) throws SQLException {
        Connection physical = DriverConnection.of(pooled);
        PlainSession session = sessions.get(physical);
        if (session == null) {
            session = PlainSession.of(physical);
            if (sessions.size() >= SESSIONS_MAX) {
                sessions.clear();
            }
            sessions.put(physical, session);
        }
        return session;
    }

    /** @param networkTimeout that of the driver's connection when it was borrowed */
    record Session(Connection pooled, PlainSession plain, int networkTimeout) implements XaSource.JdbcSession {

        /** Makes the pool replace the connection. */
        void discard() {
            plain.discard(pooled);
        }

        @Override
        public XAResource resource() {
            return plain.xaResource();
        }

        @Override
        public Connection connection() {
            return plain.physical();
        }

        @Override
        public boolean canAbort() {
            return plain.canCutOff();
        }

        @Override
        public void abort() {
            CutOff.abort(plain.physical());
        }

        @Override
        public void close() throws SQLException {
            try (pooled) {
                if (!plain.physical().isClosed()) {
                    plain.physical().setNetworkTimeout(Runnable::run, networkTimeout);
                }
            }
        }
    }
}
