package io.distlock.txn.messaging;

import io.distlock.txn.messaging.MessageStore.Row;
import io.distlock.txn.messaging.MessageStore.RowKey;
import io.distlock.txn.messaging.MessageStore.State;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the rows of the {@link MessageTable}.
 *
 * <p>A transaction's rows get their ids while it still holds its locks, so a message that must follow another has a higher id, and is never
 * visible without it. Ids do not become visible in order, however, so no position is remembered: the owner of a lane reads it from its
 * first row in one statement, and reads it again only after the delivered rows are deleted.
 *
 * <p>A destination can be unreachable for this instance alone, which may lack its template or a route to its broker. The instance then leaves its
 * slots to the others for a while. The last active one keeps trying, so that they take turns.
 *
 * <p>Confined to the relay's thread, except where stated.
 */
final class LaneSource implements MessageSource {

    private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration HANDOVER_INTERVAL = Duration.ofMillis(200);
    private static final Duration RENEWAL_RETRY_MAX = Duration.ofMillis(100);
    private static final Duration SWEEP_INTERVAL = Duration.ofMillis(50);

    /** A single instance learns of every commit without a sweep. */
    private static final Duration SWEEP_INTERVAL_ALONE = Duration.ofMillis(500);

    /** How long the rows of delivered messages wait, so that one statement removes many. */
    private static final Duration FLUSH_DELAY = Duration.ofMillis(20);

    /** How long a failed lane keeps its place in the window, which limits the rate of attempts in an outage. */
    private static final Duration REST = Duration.ofSeconds(1);

    /** A slot is not handed over while a delivery takes longer than this, because its other lanes would wait for that one. */
    private static final Duration SLOW = Duration.ofSeconds(1);

    private static final int HINTS_MAX = 50_000;
    private static final int LEAVE_ATTEMPTS = 5;

    private final MessageStore store;
    private final RelayContext relay;
    private final LongSupplier nanoTime;
    private final RandomGenerator random;
    private final SlotLease lease;
    private final LaneFinder finder;
    private final LaneReader reader;
    private final Linger linger;
    private final DestinationHealth health;
    private final StaleReads staleReads;
    private final RelayWarnings standbyWarnings;
    private final RelayWarnings abandonWarnings;
    private final LatePublications late = new LatePublications();
    private final Window window = new Window();
    private final Queue<Long> hints = new LinkedBlockingQueue<>(HINTS_MAX);

    /** A batch is in flight, then ended, and after a failure resting. */
    private final Map<Long, Batch> busy = new HashMap<>();

    private final List<Batch> ended = new ArrayList<>();
    private final Queue<Batch> resting = new ArrayDeque<>();

    private volatile boolean isLingering;
    private int known;

    /** The slots in which unreachable destinations are left to the next owner. */
    private int yielded;

    private long flushNanos;
    private long renewalNanos;
    private @Nullable Long abortedNanos;

    /** The loaded rows of a lane. */
    private static final class Batch {

        private final long lane;
        private final List<Row> rows = new ArrayList<>();
        private long weight = Window.OVERHEAD;
        private Delivery.Result result = Delivery.Result.NONE;
        private boolean hasEnded;
        private boolean hasMore;
        private boolean needsRest;
        private long startedNanos;
        private long restUntilNanos;

        Batch(long lane) {
            this.lane = lane;
        }
    }

    LaneSource(MessageStore store, RelayContext relay, RandomGenerator random) {
        this.store = store;
        this.relay = relay;
        this.nanoTime = relay.nanoTime();
        this.random = random;
        this.health = new DestinationHealth(relay.retryInterval(), nanoTime);
        this.staleReads = new StaleReads(nanoTime);
        this.standbyWarnings = new RelayWarnings(nanoTime);
        this.abandonWarnings = new RelayWarnings(nanoTime);
        this.lease = new SlotLease(store, nanoTime, random, staleReads);
        this.finder = new LaneFinder(store, relay);
        this.reader = new LaneReader(store, nanoTime);
        this.linger = new Linger(nanoTime);
        this.renewalNanos = nanoTime.getAsLong();
    }

    /** Announces lanes that have new messages. Thread-safe; does not block. */
    void committed(Collection<Long> lanes) {
        for (Long lane : lanes) {
            if (!hints.offer(lane)) {
                break;
            }
        }
        if (!isLingering) {
            relay.wake().run();
        }
    }

    /** Whether the lease has ended while messages may be in flight. Thread-safe. */
    boolean isLost() {
        return lease.isLost();
    }

    @Override
    public long step() throws Exception {
        isLingering = false;
        if (lease.isLost()) {
            return recover();
        }
        if (nanoTime.getAsLong() - renewalNanos >= 0) {
            renew();
        }
        watchTakenSlots();
        for (Long lane = hints.poll(); lane != null; lane = hints.poll()) {
            want(lane);
        }
        while (!resting.isEmpty() && nanoTime.getAsLong() - resting.element().restUntilNanos >= 0) {
            release(resting.remove());
        }
        if (!ended.isEmpty() && nanoTime.getAsLong() - flushNanos >= 0) {
            flush();
        }
        Duration interval = lease.others().live().isEmpty() ? SWEEP_INTERVAL_ALONE : SWEEP_INTERVAL;
        long wait = Math.min(finder.sweep(lease.active(), this::isLoadable, interval), load());
        long now = nanoTime.getAsLong();
        wait = ended.isEmpty() ? wait : Math.min(wait, flushNanos - now);
        wait = resting.isEmpty() ? wait : Math.min(wait, resting.element().restUntilNanos - now);
        return Math.min(wait, renewalNanos - now);
    }

    @Override
    public boolean isIdle() {
        return hints.isEmpty()
                && busy.size() == resting.size()
                && finder.waiting().isEmpty();
    }

    /** With messages in flight, the lease is left to expire, so that the next owner expects late publications. */
    @Override
    public void close() throws Exception {
        if (!lease.isLost()) {
            flush();
        }
        boolean isDone = hasMessagesInFlight();
        for (int attempt = 0; !isDone && attempt < LEAVE_ATTEMPTS; attempt++) {
            isDone = lease.leave();
        }
    }

    private void renew() throws Exception {
        long now = nanoTime.getAsLong();
        int inUse = slotsWith(batch -> !batch.hasEnded || batch.result.delivered() > 0);
        int slow = slotsWith(batch -> !batch.hasEnded && now - batch.startedNanos > SLOW.toNanos());
        int repairing = late.slots();
        boolean wasStandby = lease.isStandby();
        health.forgetIdle();
        if (!lease.renew(inUse, slow | repairing, slow, late.unansweredSlots(), health.isAnyUnreachable())) {
            renewalNanos = nanoTime.getAsLong() + random.nextLong(RENEWAL_RETRY_MAX.toNanos());
            return;
        }
        renewalNanos = nanoTime.getAsLong() + (lease.isBalanced() ? RENEWAL_INTERVAL : HANDOVER_INTERVAL).toNanos();
        late.keep(lease.keptSlots());
        late.update(lease.others(), nanoTime.getAsLong(), this::isInFlight).forEach(this::want);
        yielded = lease.isStandby() ? ~repairing : 0;
        if (lease.isStandby() && !wasStandby) {
            if (slow != 0) {
                relay.sender().abort(); // their slots could neither move nor deliver to that destination
            }
            standbyWarnings.warn(
                    "This instance cannot reach a destination, and leaves messages to other instances for now."
                            + " Check that it has every template bean and reaches every broker");
        }
    }

    private int slotsWith(Predicate<Batch> condition) {
        return busy.values().stream()
                .filter(condition)
                .mapToInt(batch -> Lane.slotBit(batch.lane))
                .reduce(0, (one, other) -> one | other);
    }

    private boolean isLoadable(MessageStore.Sighting row) {
        return isDue(row.lane(), row.state()) && !busy.containsKey(row.lane()) && !isYielded(row.lane());
    }

    private boolean isDue(long lane, State state) {
        return state == State.READY || (state == State.POSTPONED && health.hasRecovered(lane));
    }

    private boolean isYielded(long lane) {
        return Lane.isIn(lane, yielded) && health.isUnreachable(lane);
    }

    /** Must succeed before anything of a new slot is loaded. */
    private void watchTakenSlots() throws Exception {
        int active = lease.active();
        int taken = active & ~known;
        if (taken != 0) {
            for (Roster.Member former : lease.others().lost()) {
                OptionalLong lastId = (former.slots() & taken) == 0 ? OptionalLong.empty() : store.lastId();
                lastId.ifPresent(id -> late.tookOver(former.id(), former.slots() & taken, id));
            }
            finder.sweepNow();
        }
        known = active;
    }

    /** Ends the lost term once nothing of it can reach the broker. Its delivered rows stay, because the next owner may have read them. */
    private long recover() {
        long now = nanoTime.getAsLong();
        if (abortedNanos == null) {
            relay.warnings()
                    .warn(
                            "This instance has lost its lease on messages, because it was paused or could not reach the"
                                    + " database in time, as during a long backup. Other instances take over, and some messages may be delivered twice");
            relay.sender().abort();
            abortedNanos = now;
        }
        if (hasMessagesInFlight() || now - abortedNanos < REST.toNanos()) {
            return RENEWAL_RETRY_MAX.toNanos();
        }
        List.copyOf(busy.values()).forEach(this::release);
        ended.clear();
        resting.clear();
        staleReads.leaseLost();
        known = 0;
        abortedNanos = null;
        lease.restart();
        renewalNanos = now;
        return 0;
    }

    private boolean isInFlight(long lane) {
        Batch batch = busy.get(lane);
        return batch != null && !batch.hasEnded;
    }

    private boolean hasMessagesInFlight() {
        return busy.values().stream().anyMatch(batch -> !batch.hasEnded);
    }

    private void want(long lane) {
        Batch batch = busy.get(lane);
        if (batch != null) {
            batch.hasMore = true;
            if (batch.hasEnded) {
                flushNanos = nanoTime.getAsLong();
            }
        } else if (Lane.isIn(lane, known)) {
            finder.want(lane);
        }
    }

    /** Loads one page for each destination that has room, and returns the nanoseconds until there is more to load. */
    private long load() throws Exception {
        List<LaneFinder.Destination> loadable = finder.waiting().stream()
                .filter(destination -> window.room(destination.id()) > 0)
                .toList();
        if (loadable.isEmpty()) {
            return Long.MAX_VALUE;
        }
        long afterPass = reader.pauseNanos();
        if (afterPass > 0) {
            return afterPass;
        }
        long pause = linger.remainingNanos();
        if (pause > 0) {
            isLingering = true;
            return pause;
        }
        linger.loadBegins();
        for (LaneFinder.Destination destination : loadable) {
            load(destination);
        }
        return 0;
    }

    private void load(LaneFinder.Destination destination) throws Exception {
        NavigableSet<Long> round = destination.round();
        round.removeIf(lane -> !Lane.isIn(lane, known) || isYielded(lane) || repeatsLast(lane));
        long room = window.room(destination.id());
        if (round.isEmpty() || room <= 0) {
            return;
        }
        int limit = (int) Math.min(LaneFinder.PAGE_SIZE, room / Window.OVERHEAD + 1);
        List<Row> rows = reader.rows(round, limit, finder.isSlowWithoutBacklog());
        if (!lease.isLost()) {
            staleReads.loaded(rows);
        }
        Map<Long, Batch> batches = new LinkedHashMap<>();
        Map<Long, State> blocked = new HashMap<>();
        int used = 0;
        while (used < rows.size() && room > 0) {
            Row row = rows.get(used++);
            Batch batch = batches.computeIfAbsent(row.lane(), Batch::new);
            if (!isDue(row.lane(), row.state())) {
                blocked.putIfAbsent(row.lane(), row.state());
            } else if (!blocked.containsKey(row.lane())) {
                batch.rows.add(row);
                batch.weight += row.length() + (batch.rows.size() > 1 ? Window.OVERHEAD : 0);
                room -= row.length() + Window.OVERHEAD;
            }
        }
        Map<RowKey, String> large = largeContents(batches.values());
        if (used == limit || used < rows.size()) {
            long last = rows.get(used - 1).lane();
            round.headSet(last, true).clear();
            batches.computeIfAbsent(last, Batch::new).hasMore = !blocked.containsKey(last);
        } else {
            round.clear();
        }
        linger.loaded(used);
        // Keys have no order among each other, but consumers prefer the order of sending.
        batches.values().stream()
                .filter(batch -> !batch.rows.isEmpty() || blocked.get(batch.lane) == State.POSTPONED)
                .sorted(Comparator.comparingLong(
                        batch -> batch.rows.isEmpty() ? 0 : batch.rows.get(0).id()))
                .forEachOrdered(batch -> start(batch, large));
    }

    private Map<RowKey, String> largeContents(Collection<Batch> batches) throws Exception {
        List<RowKey> large = batches.stream()
                .flatMap(batch -> batch.rows.stream())
                .filter(row -> row.content() == null)
                .map(Row::key)
                .toList();
        return large.isEmpty() ? Map.of() : store.contents(large);
    }

    private void start(Batch batch, Map<RowKey, String> large) {
        occupy(batch);
        List<StoredMessage> messages = new ArrayList<>();
        String error = null;
        for (Row row : batch.rows) {
            String content = row.content() == null ? large.get(row.key()) : row.content();
            try {
                if (content == null) { // an operator has just discarded it
                    break;
                }
                messages.add(MessageLines.message(content));
            } catch (IllegalStateException e) {
                relay.warnings().warn("Row %d of distlock_txn_message cannot be delivered".formatted(row.id()), e);
                error = e.getMessage();
                break;
            }
        }
        if (messages.isEmpty()) {
            end(batch, new Delivery.Result(0, error, true, false), true);
            return;
        }
        batch.rows.forEach(late::loaded);
        dispatch(batch, messages, batch.rows.get(0).attempts() > 0, result -> {
            for (int i = 0; i < result.delivered(); i++) {
                late.delivered(batch.rows.get(i), messages.get(i));
            }
            end(batch, result, result.delivered() < batch.rows.size());
        });
    }

    private boolean repeatsLast(long lane) {
        Optional<StoredMessage> last = late.beginRepeat(lane);
        if (last.isPresent()) {
            Batch batch = new Batch(lane);
            batch.hasMore = true;
            occupy(batch);
            dispatch(batch, List.of(last.get()), true, result -> {
                health.record(lane, result);
                if (result.delivered() == 0) {
                    repeatFailed(lane, last.get());
                }
                end(batch, Delivery.Result.NONE, result.delivered() == 0);
            });
        }
        return last.isPresent();
    }

    private void repeatFailed(long lane, StoredMessage message) {
        if (!late.repeatFailed(lane, nanoTime.getAsLong(), lease.isStandby())) {
            abandonWarnings.warn(
                    ("Message %s cannot be repeated, and its key is left to another instance. If an instance was paused recently,"
                                    + " an older message may have been delivered after it")
                            .formatted(message.id()));
        }
    }

    private void dispatch(Batch batch, List<StoredMessage> messages, boolean isRetry, Consumer<Delivery.Result> onEnd) {
        relay.dispatcher().add(new Delivery(messages, isRetry, () -> Lane.isIn(batch.lane, lease.active()), result -> {
            onEnd.accept(result);
            if (result.mayArriveLater()) {
                late.unanswered(batch.lane, nanoTime.getAsLong());
            }
        }));
    }

    private void occupy(Batch batch) {
        batch.startedNanos = nanoTime.getAsLong();
        busy.put(batch.lane, batch);
        window.add(Lane.endOfDestination(batch.lane), batch.weight);
    }

    private void end(Batch batch, Delivery.Result result, boolean needsRest) {
        batch.result = result;
        batch.needsRest = needsRest;
        batch.hasEnded = true;
        health.record(batch.lane, result);
        long now = nanoTime.getAsLong();
        if (batch.hasMore || ended.size() >= LaneFinder.PAGE_SIZE) {
            flushNanos = now;
        } else if (ended.isEmpty()) {
            flushNanos = now + FLUSH_DELAY.toNanos();
        }
        ended.add(batch);
    }

    private void flush() throws Exception {
        List<RowKey> delivered = new ArrayList<>();
        List<MessageStore.Failure> failures = new ArrayList<>();
        for (Batch batch : ended) {
            batch.rows.subList(0, batch.result.delivered()).forEach(row -> delivered.add(row.key()));
            String error = batch.result.error();
            if (error != null) {
                Row row = batch.rows.get(batch.result.delivered());
                Duration delay = MessageSource.backoff(relay.retryInterval(), row.attempts() + 1);
                // A broker can reject a whole batch for one message. The jitter separates the others from it.
                Duration jitter = Duration.ofMillis(random.nextLong(delay.toMillis() / 4 + 1));
                failures.add(new MessageStore.Failure(row.key(), error, delay.minus(jitter)));
            }
        }
        store.delete(delivered, lease.id());
        staleReads.deleted(delivered);
        store.postpone(failures);
        for (Batch batch : ended) {
            if (batch.needsRest) {
                rest(batch);
            } else {
                release(batch);
            }
        }
        ended.clear();
    }

    private void rest(Batch batch) {
        window.remove(Lane.endOfDestination(batch.lane), batch.weight - Window.OVERHEAD);
        batch.weight = Window.OVERHEAD;
        batch.rows.clear();
        batch.result = Delivery.Result.NONE;
        batch.restUntilNanos = nanoTime.getAsLong() + REST.toNanos();
        resting.add(batch);
    }

    private void release(Batch batch) {
        busy.remove(batch.lane);
        window.remove(Lane.endOfDestination(batch.lane), batch.weight);
        if (batch.hasMore) {
            want(batch.lane);
        }
    }
}
