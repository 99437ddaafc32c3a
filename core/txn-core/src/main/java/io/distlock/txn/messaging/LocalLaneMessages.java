package io.distlock.txn.messaging;

import io.distlock.txn.BranchId;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Function;

/**
 * Writes the ordered format. The rows get their ids just before the commit, when the transaction has waited for all its locks.
 *
 * <p>After a deadlock, InnoDB rolls the transaction back and silently begins another one. A mark from the first buffered message to the
 * write shows that the rows go into the transaction that sent them.
 */
final class LocalLaneMessages implements LocalMessages {

    private final MessageTable table;
    private final String tableName;
    private final MessageRelay relay;
    private final BranchId branch;
    private final MessageBuffer buffer;
    private final Set<Long> lanes = new LinkedHashSet<>();
    private final long markId;
    private boolean needsMark;
    private boolean isMarked;

    LocalLaneMessages(MessageTable table, String tableName, MessageRelay relay, BranchId branch) {
        this.markId = Long.MIN_VALUE
                | HexFormat.fromHexDigitsToLong(branch.transaction().log()); // random
        this.table = table;
        this.tableName = tableName;
        this.relay = relay;
        this.branch = branch;
        this.buffer = new MessageBuffer(branch, true);
    }

    @Override
    public String add(Connection connection, Function<String, StoredMessage> serializer) {
        StoredMessage message = serializer.apply(buffer.nextId());
        MessageLine line = MessageLine.of(message);
        needsMark |= buffer.isEmpty(); // a savepoint may have removed an earlier mark
        buffer.add(line);
        return message.id();
    }

    @Override
    public void guard(Connection connection) throws SQLException {
        if (needsMark && !buffer.isEmpty()) {
            needsMark = false;
            isMarked = table.mark(connection, tableName, branch, markId);
        }
    }

    @Override
    public void withdraw(String id) {
        var unused = buffer.remove(id);
    }

    @Override
    public void write(Connection connection) throws SQLException {
        if (isMarked && !unmark(connection)) {
            throw new SQLException(
                    "the database has rolled back the transaction that sent it, for example after a deadlock that the application"
                            + " ignored. Let such an exception end the transaction",
                    "40000");
        }
        lanes.addAll(table.insert(connection, tableName, branch, buffer.drain(), false));
    }

    @Override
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
