package io.distlock.txn.test;

import io.distlock.txn.messaging.OutgoingMessage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The messages that the application has sent in a test with {@link RecordMessages}, in the order of the {@code send} calls. Messages that
 * have rolled back are absent. Thread-safe: guarded by itself.
 */
public final class RecordedMessages {

    private record Sent(OutgoingMessage message, boolean isCommitted) {}

    private final Map<String, Sent> byId = new LinkedHashMap<>();

    RecordedMessages() {}

    /** Returns the messages that a broker would receive. Those of a distributed transaction appear when its branches have completed. */
    public List<OutgoingMessage> committed() {
        return select(true);
    }

    /** Returns the messages whose transaction is still open, such as the transaction of the test itself. */
    public List<OutgoingMessage> uncommitted() {
        return select(false);
    }

    /** Forgets all messages, for example those of a test's setup. */
    public synchronized void clear() {
        byId.clear();
    }

    synchronized void add(String id, OutgoingMessage message) {
        byId.put(id, new Sent(message, false));
    }

    /** Has no effect on a message that has been withdrawn. */
    synchronized void commit(String id) {
        byId.computeIfPresent(id, (same, sent) -> new Sent(sent.message(), true));
    }

    synchronized void withdraw(String id) {
        byId.remove(id);
    }

    private synchronized List<OutgoingMessage> select(boolean isCommitted) {
        return byId.values().stream()
                .filter(sent -> sent.isCommitted() == isCommitted)
                .map(Sent::message)
                .toList();
    }
}
