package io.distlock.txn.messaging;

import io.distlock.txn.BranchId;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Function;

/**
 * The messages of a plain database transaction. Their rows commit with it, so they need no decision. They get their ids just before the
 * commit, when the transaction has waited for all its locks. Confined to the thread of the transaction.
 *
 * <p>After a deadlock, InnoDB rolls the transaction back and silently begins another one. A mark from the first buffered message to the
 * write shows that the rows go into the transaction that sent them.
 */
public final class LocalMessages {

    private final MessageTable table;
    private final String tableName;
    private final MessageRelay relay;
    private final BranchId branch;
    private final MessageBuffer buffer;
    private final Set<Long> lanes = new LinkedHashSet<>();
    private final long markId;
    private boolean needsMark;
    private boolean isMarked;

    LocalMessages(MessageTable table, String tableName, MessageRelay relay, BranchId branch) {
        this.markId = Long.MIN_VALUE
                | HexFormat.fromHexDigitsToLong(branch.transaction().log()); // random
        this.table = table;
        this.tableName = tableName;
        this.relay = relay;
        this.branch = branch;
        this.buffer = new MessageBuffer(branch);
    }

    /** Adds the message that the serializer makes for an id, and returns that id. It stays in memory until {@link #write}. */
    public String add(Function<String, StoredMessage> serializer) {
        StoredMessage message = serializer.apply(buffer.nextId());
        MessageLine line = MessageLine.of(message);
        needsMark |= buffer.isEmpty(); // a savepoint may have removed an earlier mark
        buffer.add(line);
        return message.id();
    }

    /** Makes {@link #write} fail if the database ends the transaction before then. Does nothing if that has been done for its messages. */
    public void guard(Connection connection) throws SQLException {
        if (needsMark && !buffer.isEmpty()) {
            needsMark = false;
            isMarked = table.mark(connection, tableName, branch, markId);
        }
    }

    /** Removes a message because the transaction has rolled back to a savepoint before it. */
    public void withdraw(String id) {
        var unused = buffer.remove(id);
    }

    /** Inserts the rows. To be called as late as possible before the commit, and after each message that is added later. */
    public void write(Connection connection) throws SQLException {
        if (isMarked && !unmark(connection)) {
            throw new SQLException(
                    "the database has rolled back the work that sent it, after a deadlock that the application ignored, or to a savepoint that"
                            + " was set directly on the connection. Let such an exception end the transaction, and set savepoints through Spring",
                    "40000");
        }
        lanes.addAll(table.insert(connection, tableName, branch, buffer.drain(), false));
    }

    /** Starts the delivery. If the process dies before this, a relay finds the rows. */
    public void committed() {
        relay.committed(lanes);
    }

    /** Returns false if the mark of buffered messages is gone. */
    private boolean unmark(Connection connection) throws SQLException {
        if (buffer.isEmpty()) {
            var unused = table.mark(connection, tableName, branch, markId); // so that the row exists
        }
        isMarked = false;
        return table.unmark(connection, tableName, markId);
    }
}
