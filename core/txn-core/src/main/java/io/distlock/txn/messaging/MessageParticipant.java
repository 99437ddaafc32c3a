package io.distlock.txn.messaging;

import io.distlock.txn.BranchId;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.ManualSettlement;
import io.distlock.txn.tcc.OutboxParticipant;
import io.distlock.txn.tcc.OutboxTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The participant that holds the messages of distributed transactions, in one branch per call. Thread-safe. */
public final class MessageParticipant extends OutboxParticipant implements PendingMessages {

    private final OutboxTable table;
    private final MessageRelay relay;

    /** Not by id: two calls of one transaction are two objects, and two branches. */
    private final Map<Transaction, MessageBranch> byCall = new ConcurrentHashMap<>();

    private final Map<BranchId, MessageBranch> unprepared = new ConcurrentHashMap<>();

    public MessageParticipant(OutboxTable table, MessageRelay relay) {
        super(table);
        this.table = table;
        this.relay = relay;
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

    @Override
    protected Optional<Content> take(BranchId branch) {
        return Optional.ofNullable(unprepared.remove(branch))
                .map(messages ->
                        new Content(messages.close(), messages.transaction().remaining()));
    }

    @Override
    protected void committed(BranchId branch, String content) {
        relay.deliver(branch, MessageLines.head(content).lane());
    }

    @Override
    public Optional<ManualSettlement> manualSettlement() {
        return Optional.of(this);
    }

    @Override
    public boolean isOpen(BranchId branch) throws Exception {
        return undelivered(branch).isPresent();
    }

    /** Omits the payloads, which can be large and binary. */
    @Override
    public Map<String, String> arguments(BranchId branch) throws Exception {
        List<StoredMessage> messages =
                undelivered(branch).map(MessageLines::messages).orElse(List.of());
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
        return discard(branch, decision, MessageLines.settled(note));
    }

    @Override
    public List<Pending> pending(int limit) throws Exception {
        return table.oldestHeads(limit).stream()
                .map(MessageParticipant::pending)
                .toList();
    }

    @Override
    public List<Pending> pendingOf(TransactionId transaction) throws Exception {
        return table.headsOf(transaction).stream()
                .map(MessageParticipant::pending)
                .toList();
    }

    private MessageBranch enlist(Transaction transaction) {
        BranchId branch = transaction.enlist(name());
        MessageBranch messages = new MessageBranch(transaction, branch);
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
