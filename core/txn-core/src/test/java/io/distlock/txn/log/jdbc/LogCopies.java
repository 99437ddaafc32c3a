package io.distlock.txn.log.jdbc;

import io.distlock.txn.TransactionId;
import io.distlock.txn.log.memory.MemoryDecisions;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;

/** Logs in memory that name their incarnations as the JDBC log does in a database with a given name. Stateless. */
public final class LogCopies {

    private LogCopies() {}

    /** Returns an empty log. All of these have the same id, as copies of one log do. */
    public static MemoryDecisions in(String database, RandomGenerator random) {
        AtomicBoolean first = new AtomicBoolean(true);
        return new MemoryDecisions(() -> first.getAndSet(false)
                ? 1
                : HexFormat.fromHexDigitsToLong(new LogDatabase(database).newIncarnation(random)));
    }

    /** Whether the JDBC log in this database leaves the transaction to another copy. */
    public static boolean isOfAnotherCopy(String database, TransactionId transaction) {
        return new LogDatabase(database).isOfAnotherCopy(transaction.incarnation());
    }
}
