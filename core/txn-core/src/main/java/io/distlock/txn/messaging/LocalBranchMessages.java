package io.distlock.txn.messaging;

import io.distlock.txn.BranchId;
import io.distlock.txn.tcc.OutboxTable;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Writes the unordered format. Each message is written at once, so that it follows any savepoint. Appending rewrites a row, so messages go
 * to small rows first. Before the commit these are merged, because only the messages of one row keep their order after a failure.
 */
final class LocalBranchMessages implements LocalMessages {

    private static final int APPENDABLE_LENGTH = 4096;

    /** More appends to a merged row cause a warning. */
    private static final int REWRITES_MAX = 100;

    private final OutboxTable table;
    private final String tableName;
    private final MessageRelay relay;
    private final BranchId branch;
    private final MessageBuffer numbers;
    private final List<Part> parts = new ArrayList<>();
    private int partNumbers;
    private boolean isMerged;
    private int rewrites;

    /**
     * A row, unless a rollback to a savepoint has removed it.
     *
     * @param length at least that of its messages
     */
    private record Part(BranchId branch, String lane, int length) {}

    LocalBranchMessages(OutboxTable table, String tableName, MessageRelay relay, BranchId branch) {
        this.table = table;
        this.tableName = tableName;
        this.relay = relay;
        this.branch = branch;
        this.numbers = new MessageBuffer(branch, false);
    }

    @Override
    public String add(Connection connection, Function<String, StoredMessage> serializer) throws SQLException {
        StoredMessage message = serializer.apply(numbers.nextId());
        String line = MessageLine.of(message).text();
        Part last = parts.isEmpty() ? null : parts.get(parts.size() - 1);
        // Rows that are opened after the merge would stay separate.
        int lengthMax = isMerged ? MessageLines.LENGTH_MAX : APPENDABLE_LENGTH;
        if (last != null
                && last.length() + line.length() <= lengthMax
                && table.append(connection, tableName, last.branch(), line)) {
            parts.set(parts.size() - 1, new Part(last.branch(), last.lane(), last.length() + line.length()));
            if (isMerged && ++rewrites > REWRITES_MAX) {
                relay.warnOfRewrites();
            }
        } else {
            insert(connection, message.lane(), line);
        }
        return message.id();
    }

    /** The database has already undone it. */
    @Override
    public void withdraw(String id) {}

    /** Merges only once. Later messages are appended to the last row. */
    @Override
    public void write(Connection connection) throws SQLException {
        if (!isMerged && parts.size() > 1) {
            List<Part> small = List.copyOf(parts);
            parts.clear();
            StringBuilder lines = new StringBuilder();
            String lane = "";
            for (Part part : small) {
                String content =
                        table.take(connection, tableName, part.branch()).orElse("");
                String more = content.substring(content.indexOf('\n') + 1);
                if (lines.length() + more.length() > MessageLines.LENGTH_MAX) {
                    insert(connection, lane, lines.toString());
                    lines.setLength(0);
                }
                lane = lines.isEmpty() ? part.lane() : lane;
                lines.append(more);
            }
            if (!lines.isEmpty()) {
                insert(connection, lane, lines.toString());
            }
        }
        isMerged = true;
    }

    @Override
    public void committed() {
        parts.forEach(part -> relay.committed(part.branch(), part.lane(), part.length()));
    }

    private void insert(Connection connection, String lane, String lines) throws SQLException {
        BranchId row = new BranchId(branch.transaction(), Integer.toString(++partNumbers), branch.participant());
        table.insert(connection, tableName, row, MessageLines.write(new MessageLines.Head(lane, 0, "")) + lines);
        parts.add(new Part(row, lane, lines.length()));
    }
}
