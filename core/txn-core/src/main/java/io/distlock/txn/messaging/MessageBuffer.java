package io.distlock.txn.messaging;

import io.distlock.diagnostics.catalog.MessageProblem;
import io.distlock.txn.BranchId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Numbers the messages of one branch, and holds them until they are written. Not thread-safe. */
final class MessageBuffer {

    private static final int ORDERED_LENGTH_MAX = 128 * 1024 * 1024;

    private final BranchId branch;
    private final boolean isOrdered;
    private final Map<String, MessageLine> messages = new LinkedHashMap<>();
    private int numbers;
    private int length;

    /** The cluster field serves only a warning, so it gives way to messages once the limit is reached. */
    private boolean omitsCluster;

    /** @param isOrdered false if all messages must fit in one row of the unordered format */
    MessageBuffer(BranchId branch, boolean isOrdered) {
        this.branch = branch;
        this.isOrdered = isOrdered;
    }

    String nextId() {
        return branch.transaction() + ":" + branch.branch() + ":" + ++numbers;
    }

    /** Throws {@link IllegalArgumentException} if the message does not fit. */
    void add(MessageLine given) {
        int lengthMax = isOrdered ? ORDERED_LENGTH_MAX : MessageLines.LENGTH_MAX;
        if (!omitsCluster && given.text().length() > lengthMax - length) {
            omitsCluster = true;
            messages.replaceAll((id, line) -> line.withoutCluster());
            length = messages.values().stream()
                    .mapToInt(line -> line.text().length())
                    .sum();
        }
        MessageLine message = omitsCluster ? given.withoutCluster() : given;
        if (message.text().length() > lengthMax - length) {
            throw MessageProblem.TOO_LARGE.rejection(
                    IllegalArgumentException::new,
                    message.address().address(),
                    "it needs %s characters in Base64, and the messages of this transaction have %s of %s left. %s"
                            .formatted(
                                    message.text().length(),
                                    lengthMax - length,
                                    lengthMax,
                                    isOrdered
                                            ? "Split the work into several transactions"
                                            : "Set distlock.txn.messages.ordered=true, or send a reference instead of the data"));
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
