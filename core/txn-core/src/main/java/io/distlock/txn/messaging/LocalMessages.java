package io.distlock.txn.messaging;

import io.distlock.txn.BranchId;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The messages of a plain database transaction. Their rows commit with it, so they need no decision. They get their IDs just before the
 * commit, when the transaction has waited for all its locks. Confined to the thread of the transaction.
 *
 * <p>Until then, a rollback that Spring does not report could leave a message without its work: one directly on the connection, or InnoDB's
 * after a deadlock. A {@link SendCounter} detects that.
 */
public final class LocalMessages {

    private final MessageTable table;
    private final String tableName;
    private final MessageRelay relay;
    private final BranchId branch;
    private final MessageBuffer buffer;
    private final Set<Long> lanes = new LinkedHashSet<>();
    private final Deque<String> unguarded = new ArrayDeque<>();

    /** For each increment that should remain, the last message before it. */
    private final Set<String> counted = new HashSet<>();

    /** Present from the first increment until the write. */
    private Optional<SendCounter> counter = Optional.empty();

    LocalMessages(MessageTable table, String tableName, MessageRelay relay, BranchId branch) {
        this.table = table;
        this.tableName = tableName;
        this.relay = relay;
        this.branch = branch;
        this.buffer = new MessageBuffer(branch);
    }

    /** Adds the message that the serializer makes for an id, and returns that id. It stays in memory until {@link #write}. */
    public String add(Function<String, StoredMessage> serializer) {
        StoredMessage message = serializer.apply(buffer.nextId());
        buffer.add(MessageLine.of(message));
        unguarded.add(message.id());
        return message.id();
    }

    /** Makes {@link #write} fail if the database undoes this call while its messages are not withdrawn. Does nothing without a new message. */
    public void guard(Connection connection) throws SQLException {
        String last = unguarded.peekLast();
        unguarded.clear();
        Optional<SendCounter> next = counterOn(connection);
        if (last != null && next.isPresent() && next.get().increment(connection, counted.size())) {
            counter = next;
            counted.add(last);
        }
    }

    /** Whether {@link #guard} should wait until nested transactions have committed, because their rollback would leave a lock. */
    public boolean guardsOutsideNested(Connection connection) throws SQLException {
        return counterOn(connection)
                .filter(next -> next.locksIfUndone(counted.size()))
                .isPresent();
    }

    /** Removes a message because the transaction has rolled back to a savepoint before it. */
    public void withdraw(String id) {
        var unused = buffer.remove(id);
        unguarded.remove(id);
        counted.remove(id);
    }

    /** Inserts the rows. To be called as late as possible before the commit, and after each message that is added later. */
    public void write(Connection connection) throws SQLException {
        SendCounter.Insert insert =
                (target, returning) -> lanes.addAll(table.insert(target, tableName, branch, buffer.drain(), returning));
        if (counter.isEmpty()) {
            insert.run(connection, Optional.empty());
        } else if (!counter.get().finish(connection, counted.size(), insert)) {
            throw new SQLException(
                    "the database has rolled back the work that sent it, after a deadlock that the application ignored or a rollback directly"
                            + " on the connection, or RESET ALL has removed its record. Let such an exception end the transaction, and set savepoints through Spring,"
                            + " with propagation NESTED if several databases have a transaction",
                    "40000");
        }
        counter = Optional.empty();
        unguarded.clear();
    }

    /** Starts the delivery. If the process dies before this, a relay finds the rows. */
    public void committed() {
        relay.committed(lanes);
    }

    private Optional<SendCounter> counterOn(Connection connection) throws SQLException {
        return counter.isPresent() ? counter : table.counter(connection, tableName, branch);
    }
}
