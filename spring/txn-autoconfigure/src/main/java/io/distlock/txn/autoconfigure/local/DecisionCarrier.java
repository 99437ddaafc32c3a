package io.distlock.txn.autoconfigure.local;

import io.distlock.jdbc.TransactionMark;
import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.DecisionLog;
import io.distlock.txn.spi.DecisionRecord;
import java.sql.SQLException;
import java.util.Optional;
import javax.sql.DataSource;

/** Writes decisions of a log with the connection of a local transaction, where both are in the same database. Thread-safe. */
public interface DecisionCarrier {

    /** Whether the log is in the database of this data source. */
    boolean livesIn(DecisionLog log, DataSource dataSource);

    /**
     * The transaction that this thread is in has begun, and nothing was done in it.
     *
     * @return the mark to pass to {@link #recordIn} or {@link #refusalToCommit}
     * @throws RuntimeException if it cannot be used
     */
    TransactionMark begun(DataSource dataSource);

    /**
     * Writes COMMIT into the transaction that this thread is in, and does not commit it.
     *
     * @throws RuntimeException if it was not written, and must not be committed
     */
    void recordIn(DecisionLog log, DataSource dataSource, TransactionMark mark, DecisionRecord decision);

    /**
     * Asks whether the transaction that this thread is in, which carries no decision, can commit.
     *
     * @return why it cannot; empty if it can, or if its database would say so by itself
     */
    Optional<SQLException> refusalToCommit(DataSource dataSource, TransactionMark mark);

    /** The transaction that the decision was written into has ended, and it is known how. May be repeated. */
    void settled(DecisionLog log, TransactionId transaction);
}
