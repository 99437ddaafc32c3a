package io.distlock.txn.messaging;

import io.distlock.txn.BranchId;
import io.distlock.txn.tcc.OutboxTable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Moves messages of format 1 to the front of their lanes. Their keys are unknown until then, so all later messages wait for this.
 * It also releases the held messages of a branch that an instance that knows only format 1 has committed.
 * Confined to the relay's thread.
 */
final class BranchMover implements MessageSource {

    private static final Duration INTERVAL = Duration.ofMillis(500);

    /** How long an instance that writes format 1 gets to deliver a row that it has committed. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private static final int PAGE_SIZE = 500;
    private static final int PAGE_LENGTH_MAX = 4_000_000;

    private final OutboxTable branches;
    private final MessageTable messages;
    private final RelayContext relay;
    private Instant cursor = Instant.EPOCH;
    private long nextNanos;

    BranchMover(OutboxTable branches, MessageTable messages, RelayContext relay) {
        this.branches = branches;
        this.messages = messages;
        this.relay = relay;
        this.nextNanos = relay.nanoTime().getAsLong();
    }

    @Override
    public long step() throws Exception {
        long now = relay.nanoTime().getAsLong();
        if (now - nextNanos >= 0) {
            List<OutboxTable.Entry> page = branches.headsAfter(cursor, PAGE_SIZE);
            boolean hasMoved = move(due(page));
            if (!hasMoved) {
                boolean hasMore = page.size() == PAGE_SIZE;
                cursor = hasMore ? page.get(PAGE_SIZE - 1).updatedAt() : Instant.EPOCH;
                nextNanos = hasMore ? now : now + INTERVAL.toNanos();
            }
        }
        return nextNanos - now;
    }

    @Override
    public boolean isIdle() {
        return true;
    }

    private List<BranchId> due(List<OutboxTable.Entry> page) {
        Duration patience = Collections.min(List.of(PATIENCE, relay.retryInterval()));
        List<BranchId> due = new ArrayList<>();
        long length = 0;
        for (OutboxTable.Entry entry : page) {
            try {
                boolean isAbandoned =
                        isAttached(entry) || MessageLines.head(entry.content()).attempts() > 0;
                if (length < PAGE_LENGTH_MAX && (isAbandoned || entry.age().compareTo(patience) >= 0)) {
                    due.add(entry.branch());
                    length += entry.length();
                }
            } catch (IllegalStateException e) {
                warn(entry, e);
            }
        }
        return due;
    }

    private boolean move(List<BranchId> due) throws Exception {
        Map<OutboxTable.Entry, List<StoredMessage>> readable = new LinkedHashMap<>();
        for (OutboxTable.Entry entry : branches.find(due).values()) {
            try {
                readable.put(entry, isAttached(entry) ? List.of() : MessageLines.messages(entry.content()));
            } catch (IllegalStateException e) {
                warn(entry, e);
            }
        }
        branches.handOver(readable.keySet(), (connection, entry) -> {
            if (isAttached(entry)) {
                var unused = messages.release(connection, entry.branch());
            } else {
                messages.insertBackdated(
                        connection, entry.branch(), entry.createdAt(), readable.getOrDefault(entry, List.of()));
            }
        });
        return !readable.isEmpty();
    }

    private static boolean isAttached(OutboxTable.Entry entry) {
        return entry.content().equals(MessageLines.ATTACHED);
    }

    private void warn(OutboxTable.Entry entry, IllegalStateException failure) {
        relay.warnings()
                .warn(
                        "Messages of branch %s cannot be read, and all later messages wait until they are discarded"
                                .formatted(entry.branch()),
                        failure);
    }
}
