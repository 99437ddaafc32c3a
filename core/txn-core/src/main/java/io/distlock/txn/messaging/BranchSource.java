package io.distlock.txn.messaging;

import io.distlock.txn.BranchId;
import io.distlock.txn.tcc.OutboxTable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the unordered format, in which a row holds the messages of a call. The instance that commits a row delivers it, in the order of
 * its commits. A row that nobody has updated for the retry interval has failed or lost its instance, and any instance takes it over.
 * Confined to the relay's thread, except where stated.
 */
final class BranchSource implements MessageSource {

    /** Rows beyond these limits stay in the table until a poll finds room for them. */
    private static final int WAITING_MAX = 100_000;

    private static final int FOUND_PER_DESTINATION_MAX = 5000;
    private static final int PAGE_SIZE = 500;
    private static final int HINTS_PER_STEP = WAITING_MAX / 10;
    private static final int POSTPONEMENTS_PER_STEP = 50;
    private static final int RESUMPTIONS_MAX = 5;
    /** Limits the rows that a poll reads per second while a backlog does not move. */
    private static final Duration PAUSE_AFTER_IDLE_PAGE = Duration.ofMillis(100);

    private static final Duration PAUSE_AFTER_FINDINGS = Duration.ofMillis(20);
    private static final Duration PROBE_INTERVAL_MAX = Duration.ofSeconds(2);
    private static final Duration PARTITION_SEARCH_INTERVAL = Duration.ofMillis(200);

    private final OutboxTable table;
    private final RelayContext relay;
    private final LongSupplier nanoTime;
    private final long pollNanos;
    private final Window<String> window = new Window<>();
    private final OutageLimit outages;
    private final Queue<Row> hints = new LinkedBlockingQueue<>(WAITING_MAX);
    private final Map<BranchId, Row> waiting = new LinkedHashMap<>();
    private final Map<String, Integer> foundByDestination = new HashMap<>();

    /** A loaded row is in flight, and then delivered or failed until that is recorded. */
    private final Map<BranchId, Row> loaded = new HashMap<>();

    private final List<Row> delivered = new ArrayList<>();
    private final Queue<Failure> failed = new ArrayDeque<>();

    /** Resumes deliveries that were aborted without a fault of their own. */
    private final Queue<Runnable> aborted = new ArrayDeque<>();

    private boolean mayLoad;
    private long flushNanos;
    private long renewalNanos;
    private long probeNanos;
    private long searchNanos;
    private long nextPageNanos;
    private boolean hasFound;

    /** Where the poll continues, so that one destination's backlog cannot hide other rows. */
    private Instant cursor = Instant.EPOCH;

    private static final class Row {

        private final BranchId branch;
        private final String destination;
        private final long weight;
        private final boolean isCommittedHere;
        private long renewedNanos;
        private int resumptions;

        /** The first message without its payload, its partition, and the keys of all messages. Read only during an outage. */
        private @Nullable StoredMessage first;

        private OptionalInt partition = OptionalInt.empty();
        private List<String> keys = List.of();
        private boolean isProbe;
        private boolean precedesProbe;

        Row(BranchId branch, String lane, int length, boolean isCommittedHere, long nowNanos) {
            this.branch = branch;
            this.destination = lane.substring(0, lane.lastIndexOf('/') + 1);
            this.weight = 2L * length + Window.OVERHEAD;
            this.isCommittedHere = isCommittedHere;
            this.renewedNanos = nowNanos;
        }

        boolean isExemptFromLimit() {
            return isProbe || precedesProbe;
        }

        OutageLimit.Allowance allowance() {
            return new OutageLimit.Allowance(destination, isCommittedHere);
        }
    }

    private record Failure(Row row, String remaining, Duration delay) {}

    BranchSource(OutboxTable table, RelayContext relay, Duration pollInterval) {
        this.table = table;
        this.relay = relay;
        this.nanoTime = relay.nanoTime();
        this.pollNanos = pollInterval.toNanos();
        this.renewalNanos = nanoTime.getAsLong();
        this.nextPageNanos = renewalNanos;
        this.probeNanos = renewalNanos;
        this.searchNanos = renewalNanos;
        this.outages = new OutageLimit(nanoTime);
    }

    /** Queues a row that this instance has just committed. Thread-safe; does not block. */
    void committed(BranchId branch, String lane, int length) {
        if (hints.offer(new Row(branch, lane, length, true, nanoTime.getAsLong()))) {
            relay.wake().run();
        }
    }

    @Override
    public long step() throws Exception {
        while (!aborted.isEmpty()) {
            aborted.remove().run();
        }
        if (waiting.isEmpty() || nanoTime.getAsLong() - searchNanos >= 0) {
            searchNanos = nanoTime.getAsLong() + PARTITION_SEARCH_INTERVAL.toNanos();
            probePartitions();
        }
        for (int i = 0; i < HINTS_PER_STEP && waiting.size() < WAITING_MAX && !hints.isEmpty(); i++) {
            Row row = hints.remove();
            mayLoad |= mayWait(row) && !loaded.containsKey(row.branch) && waiting.putIfAbsent(row.branch, row) == null;
        }
        if (!delivered.isEmpty() && nanoTime.getAsLong() - flushNanos >= 0) {
            complete();
        }
        postpone();
        if (nanoTime.getAsLong() - renewalNanos >= 0) {
            renew();
        }
        if (nanoTime.getAsLong() - nextPageNanos >= 0) {
            poll();
        }
        if (nanoTime.getAsLong() - probeNanos >= 0) {
            outages.allowProbes();
            probeNanos = nanoTime.getAsLong() + Math.min(pollNanos, PROBE_INTERVAL_MAX.toNanos());
            mayLoad |= !waiting.isEmpty();
        }
        if (mayLoad) {
            load();
        }

        long now = nanoTime.getAsLong();
        long wait = Math.min(Math.min(renewalNanos - now, nextPageNanos - now), probeNanos - now);
        wait = delivered.isEmpty() ? wait : Math.min(wait, flushNanos - now);
        wait = waiting.isEmpty() ? wait : Math.min(wait, searchNanos - now);
        return mayLoad || !failed.isEmpty() || (!hints.isEmpty() && waiting.size() < WAITING_MAX) ? 0 : wait;
    }

    @Override
    public boolean isIdle() {
        return hints.isEmpty() && waiting.isEmpty() && loaded.isEmpty();
    }

    @Override
    public void close() throws Exception {
        complete();
    }

    /**
     * A row that was just committed or claimed lasts until the next renewal, which saves this write for most rows. Rows that wait for the end
     * of an outage are left to any instance.
     */
    private void renew() throws Exception {
        long now = nanoTime.getAsLong();
        List<Row> due = Stream.concat(
                        loaded.values().stream(),
                        waiting.values().stream().filter(row -> isOwn(row, now) && outages.responds(row.destination)))
                .filter(row -> now - row.renewedNanos >= 2 * pollNanos)
                .limit(PAGE_SIZE)
                .toList();
        table.renew(branches(due));
        due.forEach(row -> row.renewedNanos = now);
        renewalNanos = due.size() == PAGE_SIZE ? now : now + pollNanos;
    }

    private void poll() throws Exception {
        List<OutboxTable.Entry> due = table.headsAfter(cursor, PAGE_SIZE).stream()
                .takeWhile(entry -> entry.isIdleFor(relay.retryInterval()))
                .toList();
        int before = waiting.size();
        due.forEach(this::found);
        boolean hasAdded = waiting.size() > before;
        mayLoad |= hasAdded;
        hasFound |= hasAdded;
        long now = nanoTime.getAsLong();
        if (due.size() == PAGE_SIZE) {
            cursor = due.get(PAGE_SIZE - 1).updatedAt();
            nextPageNanos = now + (hasAdded ? 0 : PAUSE_AFTER_IDLE_PAGE.toNanos());
        } else {
            cursor = Instant.EPOCH;
            nextPageNanos = now + (hasFound ? PAUSE_AFTER_FINDINGS.toNanos() : pollNanos);
            hasFound = false;
        }
    }

    private void found(OutboxTable.Entry entry) {
        try {
            Row row = new Row(entry.branch(), MessageLines.head(entry.content()).lane(), entry.length(), false, 0);
            if (mayWait(row)
                    && foundByDestination.getOrDefault(row.destination, 0) < FOUND_PER_DESTINATION_MAX
                    && !loaded.containsKey(row.branch)
                    && waiting.putIfAbsent(row.branch, row) == null) {
                foundByDestination.merge(row.destination, 1, Integer::sum);
            }
        } catch (IllegalStateException e) {
            relay.warnings().warn("Messages of branch %s cannot be delivered".formatted(entry.branch()), e);
        }
    }

    /** Half of the room is kept for destinations that respond. */
    private boolean mayWait(Row row) {
        return waiting.size() < (outages.room(row.allowance()) > 0 ? WAITING_MAX : WAITING_MAX / 2);
    }

    /** Admits the first waiting row of each partition as a probe. Looks as far ahead as a window reaches. */
    private void probePartitions() throws Exception {
        Window<OutageLimit.Allowance> reach = new Window<>();
        List<Row> held = new ArrayList<>();
        for (Row row : waiting.values()) {
            if (!row.isProbe && reach.room(row.allowance()) > 0 && outages.room(row.allowance()) <= 0) {
                reach.add(row.allowance(), row.weight);
                held.add(row);
            }
        }
        readKeys(held.stream().filter(row -> row.first == null).limit(PAGE_SIZE).toList());
        Set<String> unknown = new HashSet<>();
        for (Row row : held) {
            if (row.partition.isEmpty() && row.first != null && !unknown.contains(row.destination)) {
                row.partition = relay.sender().partitionOf(row.first);
            }
            if (row.partition.isPresent()) {
                row.isProbe = outages.claimProbe(row.destination, row.partition.getAsInt());
            } else {
                unknown.add(row.destination);
            }
            mayLoad |= row.isProbe;
        }
        admitPredecessors(held);
    }

    /**
     * Admits each row that shares a key with a later admitted row, so that a probe does not reorder that key. Skipping the probe instead
     * would make a healthy partition wait for the backlog of a dead one.
     */
    private static void admitPredecessors(List<Row> held) {
        Map<OutageLimit.Allowance, Set<String>> admittedKeys = new HashMap<>();
        for (int i = held.size() - 1; i >= 0; i--) {
            Row row = held.get(i);
            Set<String> later = admittedKeys.computeIfAbsent(row.allowance(), unused -> new HashSet<>());
            row.precedesProbe |= row.keys.stream().anyMatch(later::contains);
            if (row.isExemptFromLimit()) {
                later.addAll(row.keys);
            }
        }
    }

    /** A row without a readable message is admitted, because loading it disposes of it. */
    private void readKeys(List<Row> rows) throws Exception {
        Map<BranchId, OutboxTable.Entry> entries = table.find(branches(rows));
        for (Row row : rows) {
            OutboxTable.Entry entry = entries.get(row.branch);
            try {
                List<StoredMessage> messages = entry == null ? List.of() : MessageLines.messages(entry.content());
                row.first = messages.isEmpty() ? null : messages.get(0).withoutPayload();
                row.keys = messages.stream().map(StoredMessage::sequence).toList();
                row.isProbe = messages.isEmpty();
            } catch (IllegalStateException unreadable) {
                row.isProbe = true;
            }
        }
    }

    private void load() throws Exception {
        List<Row> page = new ArrayList<>();
        Map<OutageLimit.Allowance, Integer> room = new HashMap<>();
        for (Row row : waiting.values()) {
            if (window.room(row.destination) > 0
                    && (room.computeIfAbsent(row.allowance(), outages::room) > 0 || row.isExemptFromLimit())) {
                room.merge(row.allowance(), -1, Integer::sum);
                window.add(row.destination, row.weight);
                page.add(row);
                if (page.size() == PAGE_SIZE) {
                    break;
                }
            }
        }
        page.forEach(row -> window.remove(row.destination, row.weight));
        Map<BranchId, OutboxTable.Entry> entries = acquire(page);
        mayLoad = page.size() == PAGE_SIZE || entries.size() < page.size();
        for (Row row : page) {
            waiting.remove(row.branch);
            if (!row.isCommittedHere) {
                foundByDestination.computeIfPresent(row.destination, (name, count) -> count == 1 ? null : count - 1);
            }
            OutboxTable.Entry entry = entries.get(row.branch);
            if (entry != null) {
                start(row, entry.content());
            } else if (row.isProbe) {
                row.partition.ifPresent(partition -> outages.releaseProbe(row.destination, partition));
            }
        }
    }

    /** Reads the rows, without those that have ended or belong to another instance. */
    private Map<BranchId, OutboxTable.Entry> acquire(List<Row> page) throws Exception {
        Map<BranchId, OutboxTable.Entry> entries = table.find(branches(page));
        long now = nanoTime.getAsLong();
        List<Row> foreign = page.stream().filter(row -> !isOwn(row, now)).toList();
        Set<BranchId> claimed = table.claim(foreign.stream()
                .flatMap(row -> Stream.ofNullable(entries.get(row.branch)))
                .filter(entry -> entry.isIdleFor(relay.retryInterval()))
                .toList());
        for (Row row : foreign) {
            row.renewedNanos = now;
            if (!claimed.contains(row.branch)) {
                entries.remove(row.branch);
            }
        }
        return entries;
    }

    private boolean isOwn(Row row, long nowNanos) {
        return row.isCommittedHere
                && nowNanos - row.renewedNanos < relay.retryInterval().toNanos();
    }

    private void start(Row row, String content) {
        MessageLines.Head head;
        List<StoredMessage> messages;
        try {
            head = MessageLines.head(content);
            messages = MessageLines.messages(content);
        } catch (IllegalStateException e) {
            relay.warnings().warn("Messages of branch %s cannot be delivered".formatted(row.branch), e);
            return;
        }
        loaded.put(row.branch, row);
        window.add(row.destination, row.weight);
        if (messages.isEmpty()) {
            delivered(row);
            return;
        }
        outages.started(row.allowance());
        dispatch(row, head, messages);
    }

    private void dispatch(Row row, MessageLines.Head head, List<StoredMessage> messages) {
        relay.dispatcher().add(new Delivery(messages, head.attempts() > 0, () -> true, () -> responded(row), result -> {
            if (result.isRejected()) {
                responded(row);
            }
            if (result.delivered() == messages.size()) {
                delivered(row);
                return;
            }
            List<StoredMessage> rest = messages.subList(result.delivered(), messages.size());
            if (result.error() == null && row.resumptions < RESUMPTIONS_MAX) {
                row.resumptions++;
                aborted.add(() -> dispatch(row, head, rest));
                return;
            }
            // Only the remaining messages are stored, so that a retry does not repeat the delivered ones.
            int attempts = head.attempts() + (result.error() == null ? 0 : 1);
            String remaining =
                    MessageLines.write(rest, attempts, Objects.requireNonNullElse(result.error(), head.lastError()));
            Duration delay = MessageSource.backoff(relay.retryInterval(), Math.max(attempts, 1));
            failed.add(new Failure(row, remaining, delay.minus(relay.retryInterval())));
        }));
    }

    private void responded(Row row) {
        mayLoad |= !outages.responds(row.destination) && !waiting.isEmpty();
        outages.responded(row.destination);
    }

    private void delivered(Row row) {
        if (delivered.isEmpty() || delivered.size() >= PAGE_SIZE) {
            flushNanos = nanoTime.getAsLong() + (delivered.isEmpty() ? FLUSH_DELAY.toNanos() : 0);
        }
        delivered.add(row);
    }

    private void complete() throws Exception {
        table.complete(branches(delivered));
        delivered.forEach(this::release);
        delivered.clear();
    }

    private void postpone() throws Exception {
        for (int i = 0; i < POSTPONEMENTS_PER_STEP && !failed.isEmpty(); i++) {
            Failure failure = failed.remove();
            release(failure.row());
            table.postpone(failure.row().branch, failure.remaining(), failure.delay());
        }
    }

    private void release(Row row) {
        loaded.remove(row.branch);
        window.remove(row.destination, row.weight);
        mayLoad = true;
    }

    private static List<BranchId> branches(List<Row> rows) {
        return rows.stream().map(row -> row.branch).toList();
    }
}
