package io.distlock.txn.messaging;

import io.distlock.diagnostics.catalog.MessageProblem;
import io.distlock.txn.BranchId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Numbers the messages of one branch, and holds them until they are written. Not thread-safe. */
final class MessageBuffer {

    private static final int LENGTH_MAX = 128 * 1024 * 1024;

    private final BranchId branch;
    private final Map<String, MessageLine> messages = new LinkedHashMap<>();
    private int numbers;
    private int length;

    MessageBuffer(BranchId branch) {
        this.branch = branch;
    }

    String nextId() {
        return branch.transaction() + ":" + branch.branch() + ":" + ++numbers;
    }

    /** Throws {@link IllegalArgumentException} if the message does not fit. */
    void add(MessageLine message) {
        if (message.text().length() > LENGTH_MAX - length) {
            throw MessageProblem.TOO_LARGE.rejection(
                    IllegalArgumentException::new,
                    message.address().address(),
                    "it needs %s characters in Base64, and the messages of this transaction have %s of %s left. Split the work into several transactions"
                            .formatted(message.text().length(), LENGTH_MAX - length, LENGTH_MAX));
        }
        length += message.text().length();
        messages.put(message.address().id(), message);
    }

    /** Returns false if the message is not here. */
    boolean remove(String id) {
        MessageLine removed = messages.remove(id);
        if (removed != null) {
            length -= removed.text().length();
        }
        return removed != null;
    }

    boolean isEmpty() {
        return messages.isEmpty();
    }

    List<MessageLine> drain() {
        List<MessageLine> drained = List.copyOf(messages.values());
        messages.clear();
        length = 0;
        return drained;
    }
}
