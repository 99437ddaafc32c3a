package io.distlock.txn.xa;

import io.distlock.diagnostics.catalog.TransactionProblem;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Work in a session of PostgreSQL. After an error the server gives the transaction up, also where the work has swallowed that error; it then
 * answers both PREPARE TRANSACTION and COMMIT with ROLLBACK, and its driver does not tell. Work that ends its transaction itself, by COMMIT
 * or ROLLBACK as the text of a statement, is seen from the state of the session whenever a statement is made and at the end; so not where
 * one statement object has begun and ended it. As thread-safe as the connection.
 */
final class PostgresWork implements SessionWork {

    private static final String GIVEN_UP = "25P02"; // in failed SQL transaction
    private static final String ENDED_BY_WORK = "25000"; // invalid transaction state

    private final PostgresSession session;
    private boolean watching;
    private boolean begun;
    private boolean endedByWork;

    /** Identifies the transaction once the work has the driver's connection. */
    private @Nullable String startTime;

    PostgresWork(PostgresSession session) {
        this.session = session;
    }

    @Override
    public void begin() {
        watching = true;
        begun = false;
        endedByWork = false;
        startTime = null;
    }

    @Override
    public void requireOpen() throws SQLException {
        if (!watching) {
            return;
        }
        observeState();
        if (endedByWork) {
            throw TransactionProblem.ENDED_BY_APPLICATION.rejection(
                    message -> new SQLException(message, ENDED_BY_WORK));
        }
    }

    @Override
    public void requireUnharmed() throws SQLException {
        compareStartTime();
        requireOpen();
        if (session.isFailed()) {
            throw TransactionProblem.IGNORED_SQL_ERROR.rejection(message -> new SQLException(message, GIVEN_UP));
        }
    }

    @Override
    public void expose() throws SQLException {
        if (watching && startTime == null && !session.isFailed()) {
            requireOpen();
            startTime = session.transactionStart();
        }
    }

    @Override
    public boolean wasEnded() {
        if (!watching) {
            return false;
        }
        observeState();
        try {
            compareStartTime();
        } catch (SQLException e) {
            // The rollback fails too, and reports it.
        }
        return endedByWork;
    }

    @Override
    public boolean isAborted() {
        return session.isFailed();
    }

    @Override
    public Optional<Boolean> hasWritten(Set<String> functions) throws SQLException {
        return session.isFailed() || session.isIdle() ? Optional.empty() : Optional.of(session.hasWritten(functions));
    }

    @Override
    public boolean confirmEmpty() throws SQLException {
        if (session.isFailed() || session.isIdle()) {
            return true;
        }
        boolean isEmpty = session.commitIfEmpty();
        if (isEmpty) {
            begin();
        }
        return isEmpty;
    }

    @Override
    public void end() {
        watching = false;
    }

    private void observeState() {
        boolean isIdle = session.isIdle();
        endedByWork |= begun && isIdle;
        begun |= !isIdle;
    }

    private void compareStartTime() throws SQLException {
        if (watching && startTime != null && !session.isFailed()) {
            endedByWork |= session.isIdle() || !startTime.equals(session.transactionStart());
        }
    }
}
