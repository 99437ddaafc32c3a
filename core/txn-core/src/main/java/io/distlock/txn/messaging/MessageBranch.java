package io.distlock.txn.messaging;

import io.distlock.txn.BranchId;
import io.distlock.txn.Transaction;
import io.distlock.txn.tcc.OutboxParticipant.Attachment;
import io.distlock.txn.tcc.OutboxParticipant.Content;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The messages of one call in a distributed transaction, in memory until its vote, {@link #write} or {@link #moveTo}. Thread-safe. */
public final class MessageBranch {

    private final Transaction transaction;
    private final BranchId branch;
    private final MessageTables tables;
    private final MessageParticipant participant;

    /** Guards all below. */
    private final ReentrantLock lock = new ReentrantLock();

    private final MessageBuffer buffer;
    private final Set<String> withdrawnAfterWrite = new HashSet<>();
    private boolean isStored;
    private boolean isClosed;

    MessageBranch(Transaction transaction, BranchId branch, MessageTables tables, MessageParticipant participant) {
        this.transaction = transaction;
        this.branch = branch;
        this.tables = tables;
        this.participant = participant;
        this.buffer = new MessageBuffer(branch);
    }

    /** Adds the message that the serializer makes for an id, and returns that id. */
    public String add(Function<String, StoredMessage> serializer) {
        String id = locked(() -> {
            requireOpen();
            return buffer.nextId();
        });
        MessageLine message = MessageLine.of(serializer.apply(id));
        return locked(() -> {
            requireOpen();
            buffer.add(message);
            return id;
        });
    }

    /** Removes a message because the part of the work that sent it has rolled back. */
    public void withdraw(String id) {
        var unused = locked(() -> buffer.remove(id) || (isStored && !isClosed && withdrawnAfterWrite.add(id)));
    }

    /**
     * Gives ordered messages their place now, because locks are released before the vote. A failure dooms the transaction, since the rows
     * may or may not be there. Blocks.
     */
    public void write() {
        lock.lock();
        try {
            if (!isClosed && !buffer.isEmpty()) {
                Content content = content();
                isStored = true;
                participant.storeEarly(branch, content);
            }
        } catch (Exception e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            IllegalStateException failure =
                    new IllegalStateException("The messages of branch %s cannot be stored".formatted(branch), e);
            transaction.setRollbackOnly(failure);
            throw failure;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Writes the messages in the local transaction whose commit decides the outcome, as a plain transaction does. This branch is then empty
     * and closed. Does nothing after {@link #write}. Blocks.
     *
     * <p>A prepared branch would not do. Its rows stay invisible while other branches release their locks, so later messages could
     * overtake them.
     *
     * @param qualifier returns the name by which the connection reaches a table
     * @return starts the delivery, after the commit
     */
    public Optional<Runnable> moveTo(Connection connection, UnaryOperator<String> qualifier) throws SQLException {
        lock.lock();
        try {
            if (isStored || isClosed || buffer.isEmpty()) {
                return Optional.empty();
            }
            isClosed = true;
            Set<Long> lanes = tables.messages()
                    .insert(connection, qualifier.apply(MessageTable.NAME), branch, buffer.drain(), false);
            return Optional.of(() -> participant.relay().committed(lanes));
        } finally {
            lock.unlock();
        }
    }

    /** Accepts no more messages, and returns what remains to be stored. */
    Content close() {
        return locked(() -> {
            isClosed = true;
            return content();
        });
    }

    private Content content() {
        List<MessageLine> messages = buffer.drain();
        Set<String> withdrawn = Set.copyOf(withdrawnAfterWrite);
        withdrawnAfterWrite.clear();
        Attachment rows = connection -> {
            if (!withdrawn.isEmpty()) {
                tables.messages().erase(connection, branch, withdrawn);
            }
            var unused = tables.messages().insert(connection, MessageTable.NAME, branch, messages, true);
        };
        return new Content(
                isStored || !messages.isEmpty() ? MessageLines.ATTACHED : "",
                transaction.remaining(),
                isStored,
                messages.isEmpty() && withdrawn.isEmpty() ? Optional.empty() : Optional.of(rows));
    }

    private <T> T locked(Supplier<T> action) {
        lock.lock();
        try {
            return action.get();
        } finally {
            lock.unlock();
        }
    }

    private void requireOpen() {
        if (isClosed) {
            throw new IllegalStateException(
                    "Transaction %s is completing and accepts no more messages".formatted(transaction.id()));
        }
    }
}
