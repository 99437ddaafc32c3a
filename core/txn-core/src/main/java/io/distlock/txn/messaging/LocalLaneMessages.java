package io.distlock.txn.messaging;

import io.distlock.txn.BranchId;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Function;

/** Writes the ordered format. The rows get their ids just before the commit, when the transaction has waited for all its locks. */
final class LocalLaneMessages implements LocalMessages {

    private final MessageTable table;
    private final String tableName;
    private final MessageRelay relay;
    private final BranchId branch;
    private final MessageBuffer buffer;
    private final Set<Long> lanes = new LinkedHashSet<>();

    LocalLaneMessages(MessageTable table, String tableName, MessageRelay relay, BranchId branch) {
        this.table = table;
        this.tableName = tableName;
        this.relay = relay;
        this.branch = branch;
        this.buffer = new MessageBuffer(branch, true);
    }

    @Override
    public String add(Connection connection, Function<String, StoredMessage> serializer) {
        StoredMessage message = serializer.apply(buffer.nextId());
        buffer.add(MessageLine.of(message));
        return message.id();
    }

    @Override
    public void withdraw(String id) {
        var unused = buffer.remove(id);
    }

    @Override
    public void write(Connection connection) throws SQLException {
        lanes.addAll(table.insert(connection, tableName, branch, buffer.drain(), false));
    }

    @Override
    public void committed() {
        relay.committed(lanes);
    }
}
