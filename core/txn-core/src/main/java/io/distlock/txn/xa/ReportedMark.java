package io.distlock.txn.xa;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Shows without a round trip that a PostgreSQL transaction is still the one that was marked. The mark is a local value of
 * {@code default_transaction_read_only}, which affects only later transactions and ends with this one. Since version 14, the server reports
 * each change of that setting to the driver (protocol documentation, "Asynchronous Operations").
 *
 * <p>A missing mark proves nothing, because a proxy may not forward the reports. The caller must then ask the server. As thread-safe as the
 * connection.
 */
public final class ReportedMark {

    private static final String SETTING = "default_transaction_read_only";

    /** Sets the mark when a statement on {@link #connection()} evaluates it. */
    public static final String EXPRESSION = "set_config('" + SETTING + "', 'on', true)";

    private final Connection pooled;
    private final PostgresSession session;

    private ReportedMark(Connection pooled, PostgresSession session) {
        this.pooled = pooled;
        this.session = session;
    }

    /** Returns a mark that is not set yet; empty if this connection cannot report one. Sends nothing. */
    public static Optional<ReportedMark> on(Connection pooled) throws SQLException {
        PostgresSession session = PostgresSession.of(pooled).orElse(null);
        return session != null && !session.connection().getAutoCommit() && session.hasReported(SETTING, "off")
                ? Optional.of(new ReportedMark(pooled, session))
                : Optional.empty();
    }

    /** Returns the application's connection and not the driver's, because a wrapper can rewrite or route statements. */
    public Connection connection() {
        return pooled;
    }

    /** Whether the marked transaction is still open and can commit. Sends nothing. */
    public boolean isPresent() throws SQLException {
        return !session.isIdle() && !session.isFailed() && session.hasReported(SETTING, "on") && isSameSession();
    }

    /** A wrapper can replace its connection after a failover. */
    private boolean isSameSession() throws SQLException {
        return !session.connection().isClosed()
                && PostgresSession.of(pooled)
                        .filter(current -> current.connection().equals(session.connection()))
                        .isPresent();
    }
}
