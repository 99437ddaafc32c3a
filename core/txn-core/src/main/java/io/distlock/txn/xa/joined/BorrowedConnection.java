package io.distlock.txn.xa.joined;

import io.distlock.jdbc.DatabaseProduct;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A connection of a pool that remembers the settings with which it was borrowed. As thread-safe as the connection. */
final class BorrowedConnection {

    private final Connection connection;
    private final boolean originalAutoCommit;
    private final Namespace namespace;
    private final SessionState state;

    private boolean autoCommit;
    private @Nullable Boolean originalReadOnly;
    private @Nullable Boolean readOnly;
    private @Nullable Integer originalIsolation;
    private @Nullable Integer isolation;

    private BorrowedConnection(Connection connection, boolean autoCommit) {
        this.connection = connection;
        this.originalAutoCommit = autoCommit;
        this.autoCommit = autoCommit;
        this.namespace = new Namespace(connection);
        this.state = new SessionState(connection);
    }

    static BorrowedConnection of(Connection connection) throws SQLException {
        try {
            return new BorrowedConnection(connection, connection.getAutoCommit());
        } catch (SQLException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    Connection connection() {
        return connection;
    }

    Namespace namespace() {
        return namespace;
    }

    SessionState state() {
        return state;
    }

    DatabaseProduct product() throws SQLException {
        return DatabaseProduct.of(connection);
    }

    boolean isPostgres() throws SQLException {
        return product() == DatabaseProduct.POSTGRESQL;
    }

    /** Whether {@link #restore} has to send statements. */
    boolean isSessionChanged() {
        return namespace.wasChanged() || state.wasChanged();
    }

    /**
     * PostgreSQL undoes changes to the session with a rollback.
     *
     * @param since the {@linkplain SessionState#version version} at the start of the work that was undone
     */
    void rolledBack(int since) {
        namespace.mayHaveRolledBack();
        state.rolledBack(since);
    }

    boolean originalAutoCommit() {
        return originalAutoCommit;
    }

    int originalIsolation() throws SQLException {
        if (originalIsolation == null) {
            originalIsolation = connection.getTransactionIsolation();
        }
        return originalIsolation;
    }

    /** The level that overrides the original one, if any. */
    @Nullable
    Integer isolation() {
        return isolation;
    }

    void setAutoCommit(boolean value) throws SQLException {
        if (value != autoCommit) {
            connection.setAutoCommit(value);
            autoCommit = value;
        }
    }

    /** Null selects the original setting. Requires that no transaction is open. */
    void setReadOnly(@Nullable Boolean value) throws SQLException {
        if (!Objects.equals(value, readOnly)) {
            if (originalReadOnly == null) {
                originalReadOnly = connection.isReadOnly();
            }
            connection.setReadOnly(value == null ? originalReadOnly : value);
            readOnly = value;
        }
    }

    /** Null selects the original level. Requires that no transaction is open. */
    void setIsolation(@Nullable Integer level) throws SQLException {
        if (!Objects.equals(level, isolation)) {
            int original = originalIsolation();
            connection.setTransactionIsolation(level == null ? original : level);
            isolation = level;
        }
    }

    /**
     * Requires that no transaction is open, because a change of the commit mode would commit it.
     *
     * @throws SQLException if the connection must not return to its pool
     */
    void restore() throws SQLException {
        if (isSessionChanged()) {
            setAutoCommit(true);
        }
        state.restore();
        namespace.mayHaveRolledBack();
        namespace.select(null, null);
        setAutoCommit(originalAutoCommit);
        setIsolation(null);
        setReadOnly(null);
    }
}
