package io.distlock.txn.messaging;

import io.distlock.txn.BranchId;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.ManualSettlement;
import io.distlock.txn.tcc.OutboxParticipant;
import io.distlock.txn.tcc.OutboxTable;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** The participant that holds the messages of distributed transactions, in one branch per call. Thread-safe. */
public final class MessageParticipant extends OutboxParticipant implements PendingMessages {

    private static final int LISTED_MESSAGES_MAX = 100;

    private final MessageTables tables;
    private final MessageRelay relay;

    /** Not by id: two calls of one transaction are two objects, and two branches. */
    private final Map<Transaction, MessageBranch> byCall = new ConcurrentHashMap<>();

    private final Map<BranchId, MessageBranch> unprepared = new ConcurrentHashMap<>();

    public MessageParticipant(MessageTables tables, MessageRelay relay) {
        super(tables.branches());
        this.tables = tables;
        this.relay = relay;
    }

    /**
     * Begins the messages of a plain transaction, which are listed like a branch.
     *
     * @param qualifier returns the name by which the transaction's connection reaches a table
     * @param random makes the ids unique among all instances
     */
    public LocalMessages local(UnaryOperator<String> qualifier, RandomGenerator random) {
        return new LocalMessages(tables.messages(), qualifier.apply(MessageTable.NAME), relay, localBranch(random));
    }

    /** Stores the message that the serializer makes for an id in a transaction of its own, and returns that id. Blocks. */
    public String storeAlone(Function<String, StoredMessage> serializer, RandomGenerator random) throws Exception {
        BranchId branch = localBranch(random);
        StoredMessage message = serializer.apply(new MessageBuffer(branch).nextId());
        relay.committed(tables.messages().insert(branch, MessageLine.of(message)));
        return message.id();
    }

    public boolean hasBranchOf(Transaction transaction) {
        return byCall.containsKey(transaction);
    }

    /** Returns the branch of a call. The first use enlists it, and throws as {@link Transaction#enlist} does. */
    public MessageBranch branchOf(Transaction transaction) {
        MessageBranch known = byCall.get(transaction);
        if (known != null) {
            return known;
        }
        MessageBranch enlisted = byCall.computeIfAbsent(transaction, this::enlist);
        var unused = transaction.completion().whenComplete((outcome, failure) -> byCall.remove(transaction));
        return enlisted;
    }

    MessageRelay relay() {
        return relay;
    }

    void storeEarly(BranchId branch, Content content) throws Exception {
        store(branch, content);
    }

    @Override
    protected Optional<Content> take(BranchId branch) {
        return Optional.ofNullable(unprepared.remove(branch)).map(MessageBranch::close);
    }

    @Override
    protected boolean hasAttachment(String content) {
        return content.equals(MessageLines.ATTACHED);
    }

    @Override
    protected Runnable release(Connection connection, BranchId branch, String content) throws SQLException {
        if (hasAttachment(content)) {
            List<Long> lanes = tables.messages().release(connection, branch);
            return () -> relay.committed(lanes);
        }
        return () -> {}; // format 1, which BranchMover finds
    }

    @Override
    protected void eraseAttachment(Connection connection, BranchId branch) throws SQLException {
        tables.messages().erase(connection, branch);
    }

    @Override
    public Optional<ManualSettlement> manualSettlement() {
        return Optional.of(this);
    }

    @Override
    public boolean isOpen(BranchId branch) throws Exception {
        return undelivered(branch).isPresent()
                || !tables.messages().messagesOf(branch, 1).isEmpty();
    }

    /** Omits the payloads, which can be large and binary. */
    @Override
    public Map<String, String> arguments(BranchId branch) throws Exception {
        Optional<String> released = undelivered(branch).filter(content -> !hasAttachment(content));
        List<StoredMessage> messages = released.isPresent()
                ? MessageLines.messages(released.get())
                : tables.messages().messagesOf(branch, LISTED_MESSAGES_MAX);
        Map<String, String> values = new LinkedHashMap<>();
        for (int i = 0; i < messages.size(); i++) {
            values.put("messages[" + i + "].id", messages.get(i).id());
            values.put("messages[" + i + "].template", messages.get(i).template());
            values.put("messages[" + i + "].destination", messages.get(i).address());
        }
        return values;
    }

    @Override
    public boolean settle(BranchId branch, Decision decision, String note) throws Exception {
        return discard(branch, decision, MessageLines.settled(note))
                || (decision == Decision.COMMIT && tables.messages().discard(branch));
    }

    @Override
    public List<Pending> pending(int limit) throws Exception {
        return pending(tables.branches().oldestHeads(limit), Optional.empty(), limit);
    }

    @Override
    public List<Pending> pendingOf(TransactionId transaction) throws Exception {
        return pending(tables.branches().headsOf(transaction), Optional.of(transaction), Integer.MAX_VALUE);
    }

    private List<Pending> pending(List<OutboxTable.Entry> released, Optional<TransactionId> transaction, int limit)
            throws Exception {
        List<Pending> current = tables.messages().reports().pending(transaction, limit);
        return Stream.concat(released.stream().map(MessageParticipant::pending), current.stream())
                .limit(limit)
                .toList();
    }

    private BranchId localBranch(RandomGenerator random) {
        HexFormat hex = HexFormat.of();
        byte[] bits = new byte[16];
        random.nextBytes(bits);
        return new BranchId(new TransactionId(hex.formatHex(bits, 0, 8), hex.formatHex(bits, 8, 16), 1), "1", name());
    }

    private MessageBranch enlist(Transaction transaction) {
        BranchId branch = transaction.enlist(name());
        MessageBranch messages = new MessageBranch(transaction, branch, tables, this);
        unprepared.put(branch, messages);
        var unused = transaction.completion().whenComplete((outcome, failure) -> take(branch));
        return messages;
    }

    private static Pending pending(OutboxTable.Entry entry) {
        try {
            MessageLines.Head head = MessageLines.head(entry.content());
            return new Pending(
                    entry.branch(),
                    entry.age(),
                    head.attempts(),
                    Optional.of(head.lastError()).filter(error -> !error.isEmpty()));
        } catch (IllegalStateException unreadable) {
            return new Pending(entry.branch(), entry.age(), 0, Optional.ofNullable(unreadable.getMessage()));
        }
    }
}
