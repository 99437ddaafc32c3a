package io.distlock.txn.messaging;

import static io.distlock.txn.messaging.SimulatedMessageStore.TICKS_PER_SECOND;
import static io.distlock.txn.messaging.SimulatedMessageStore.TICK_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.simulation.Simulation;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.messaging.SimulatedMessageStore.SharedRoster;
import io.distlock.txn.messaging.SimulatedMessageStore.StoredRow;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The real {@link LaneSource} and {@link Dispatcher} on a simulated table and broker. A transaction locks its key, inserts a row, and
 * commits or rolls back later, so rows become visible out of order. Each episode has traffic, one fault of an instance, and a quiet end.
 */
final class RelayScenario {

    enum Bug {
        NONE,
        NEXT_INSTANCE_STARTS_BEFORE_THE_PREVIOUS_HAS_STOPPED,
        LATE_PUBLICATION_IS_NOT_REPAIRED,
        LATER_ROW_COMMITS_FIRST_AND_HIDES_AN_EARLIER_ONE,
        UNDECIDED_ROW_IS_SKIPPED,
        FOLLOWER_SURVIVES_A_FAILURE,
        TIMEOUT_IS_TAKEN_FOR_A_DEAD_REQUEST
    }

    private static final String LATE = "a former owner publishes late";
    private static final String PAUSE_IN_STEP = "an instance pauses before a statement";
    private static final String CRASH = "an instance crashes with messages in flight";
    private static final String CUT_OFF = "an instance that cannot reach a topic tries to deliver to it";
    private static final String DELAYED = "a request arrives after its timeout";

    private static final String RECENT = "a sweep of recent IDs finds a row";
    private static final String BEHIND = "a sweep of recent IDs finds a row, and misses an earlier one of its lane";
    private static final String SEQUENTIAL = "lanes are loaded without the index";
    private static final String BACKGROUND = "a full sweep runs in the background";

    static final String[] SOMETIMES = {LATE, PAUSE_IN_STEP, CRASH, CUT_OFF, DELAYED};
    static final String[] SOMETIMES_BEHIND_SNAPSHOT = {
        LATE, PAUSE_IN_STEP, CRASH, CUT_OFF, DELAYED, RECENT, BEHIND, BACKGROUND, SEQUENTIAL
    };

    private static final int EPISODES = 3;
    private static final BranchId BRANCH =
            new BranchId(new TransactionId("0".repeat(16), "0".repeat(16), 1), "1", "messages");

    private final Simulation simulation;
    private final Bug bug;
    private final RandomGenerator random;
    private final NavigableMap<Long, StoredRow> table = new TreeMap<>();
    private final NavigableMap<Long, List<Runnable>> planned = new TreeMap<>();
    private final List<Key> keys = IntStream.range(0, 8).mapToObj(Key::new).toList();
    private final List<Instance> instances = new ArrayList<>();
    private final SharedRoster sharedRoster = new SharedRoster();
    private long tick;
    private long lastId;
    private long trafficUntil;
    private boolean delaysRequests;
    private long repairedByTick;
    private boolean hasSnapshot;

    private static final class Key {

        private final int number;
        private final MessageSequence messages = new MessageSequence();

        /** The delayed requests that no instance repairs, because their retry succeeded during a handover. */
        private final Set<Long> unrepaired = new HashSet<>();

        private long lastArrived;
        private boolean isLocked;

        Key(int number) {
            this.number = number;
        }
    }

    RelayScenario(Simulation simulation, Bug bug) {
        this.simulation = simulation;
        this.bug = bug;
        this.random = simulation.random();
    }

    void play() {
        IntStream.range(0, 3).forEach(number -> instances.add(new Instance(number)));
        for (int episode = 0; episode < EPISODES; episode++) {
            trafficUntil = tick + random.nextInt(4 * TICKS_PER_SECOND, 16 * TICKS_PER_SECOND);
            run(random.nextInt(2 * TICKS_PER_SECOND, 4 * TICKS_PER_SECOND));
            disturb(random.nextInt(instances.size()));
            settle();
        }
    }

    /** Most full sweeps are slow, and IDs have gaps, so that rows soon cease to be recent. */
    void playBehindSnapshot() {
        hasSnapshot = true;
        play();
    }

    private void disturb(int number) {
        Instance instance = instances.get(number);
        int kind = random.nextInt(6);
        delaysRequests = kind == 4;
        simulation.trace("tick {}: fault {} of instance {}", tick, kind, number);
        switch (kind) {
            case 0 -> instance.pause();
            case 1 -> instance.pausesInStep = true;
            case 2 -> {
                if (!instance.producer.isEmpty()) {
                    simulation.sometimes(CRASH);
                }
                instances.set(number, new Instance(number));
            }
            case 3 -> instances.forEach(each -> each.isCutOff = each.number == number);
            case 4 -> {}
            default -> {
                instance.abort();
                instance.close();
                instances.set(number, new Instance(number));
            }
        }
    }

    /** Runs until the table has been empty, and nothing has been in flight, for long enough that all repairs are due. */
    private void settle() {
        for (int quiet = 0, left = 700 * TICKS_PER_SECOND; quiet < 5 * TICKS_PER_SECOND; left--) {
            assertThat(left)
                    .as("ticks left to deliver rows %s with the roster %s", table.keySet(), sharedRoster.text)
                    .isPositive();
            run(1);
            boolean isQuiet = tick > Math.max(trafficUntil, repairedByTick)
                    && table.isEmpty()
                    && instances.stream().allMatch(instance -> instance.producer.isEmpty());
            quiet = isQuiet ? quiet + 1 : 0;
        }
        instances.forEach(instance -> instance.pausesInStep = false);
        delaysRequests = false;
        for (Key key : keys) {
            assertThat(key.messages.missing())
                    .as("lost messages of key %d", key.number)
                    .isEmpty();
            if (!key.unrepaired.contains(key.lastArrived)) {
                assertThat(key.lastArrived).as("key %d ends with", key.number).isEqualTo(key.messages.lastCommitted());
            }
        }
    }

    private void run(int ticks) {
        for (int i = 0; i < ticks; i++) {
            tick++;
            Stream.ofNullable(planned.remove(tick)).flatMap(List::stream).forEach(Runnable::run);
            Key key = keys.get(random.nextInt(keys.size()));
            if (tick < trafficUntil && !key.isLocked) {
                begin(key);
            }
            List.copyOf(instances).forEach(Instance::tick);
        }
    }

    private void begin(Key key) {
        lastId += hasSnapshot ? random.nextInt(500) : 0;
        long id = ++lastId;
        StoredMessage message =
                new StoredMessage("" + id, "test", "t", "topic" + key.number % 2, Map.of("key", "" + key.number));
        StoredRow row = new StoredRow(id, Lane.of(BRANCH, message, true), message);
        table.put(id, row);
        key.isLocked = true;
        boolean commits = random.nextInt(8) > 0;
        row.isHeld = random.nextBoolean();
        row.isVisible = row.isHeld;
        Runnable complete = () -> {
            row.isVisible = true;
            row.isHeld = false;
            if (commits) {
                instances.get(random.nextInt(instances.size())).source.committed(List.of(row.lane));
            } else {
                table.remove(id);
            }
        };
        later(4, () -> {
            key.isLocked = false;
            if (commits) {
                key.messages.commit(id);
            }
            if (row.isHeld) { // another branch has released the lock before phase two reaches this one
                later(10, complete);
            } else {
                complete.run();
            }
        });
    }

    /** A pause also makes a sweep slow, but too rarely to demand these events. */
    private void sometimesBehindSnapshot(String event) {
        if (hasSnapshot) {
            simulation.sometimes(event);
        }
    }

    private void later(int ticksMax, Runnable task) {
        planned.computeIfAbsent(tick + 1 + random.nextInt(ticksMax), unused -> new ArrayList<>())
                .add(task);
    }

    private Key keyOf(StoredMessage message) {
        return keys.get(Integer.parseInt(message.key().orElseThrow()));
    }

    private void arrive(StoredMessage message, int from) {
        Key key = keyOf(message);
        long id = Long.parseLong(message.id());
        simulation.trace("tick {}: message {} of key {} arrives from {}", tick, id, key.number, from);
        assertThat(key.messages.arrive(id)).as("message %d overtakes", id).isEmpty();
        if (id < key.lastArrived && !table.containsKey(id)) {
            simulation.sometimes(LATE);
        }
        key.lastArrived = id;
    }

    private final class Instance implements MessageSender, MessageStore {

        private final int number;
        private final Queue<Sent> producer = new ArrayDeque<>();
        private final List<StoredMessage> delayed = new ArrayList<>();
        private final List<StoredMessage> retriedSinceRenewal = new ArrayList<>();
        private final SharedRoster roster;
        private final SimulatedMessageStore store;
        private final Dispatcher dispatcher;
        private final LaneSource source;
        private boolean isPaused;
        private boolean pausesInStep;

        /** Lasts beyond the episode, so only another instance can deliver to one of the topics. */
        private boolean isCutOff;

        private long position;

        /** The duration of slow queries, which passes only on this instance's clock. */
        private long queryMillis;

        Instance(int number) {
            this.number = number;
            this.roster =
                    bug == Bug.NEXT_INSTANCE_STARTS_BEFORE_THE_PREVIOUS_HAS_STOPPED ? new SharedRoster() : sharedRoster;
            this.store = new SimulatedMessageStore(table, roster, () -> tick);
            RelayWarnings warnings = new RelayWarnings(this::nanos);
            this.dispatcher = new Dispatcher("test", this, Runnable::run, () -> {}, warnings);
            this.source = new LaneSource(
                    this,
                    new RelayContext(
                            dispatcher,
                            this,
                            Duration.ofSeconds(1),
                            () -> {},
                            warnings,
                            this::nanos,
                            this::inBackground),
                    simulation.newRandom());
        }

        /** After a pause, the producer's thread runs before anything can abort it. */
        void tick() {
            if (isPaused) {
                return;
            }
            for (int i = random.nextInt(3); i > 0 && !producer.isEmpty(); i--) {
                producer.remove().transmit();
            }
            dispatcher.run();
            try {
                var unused = source.step();
            } catch (SQLException e) {
                simulation.trace("tick {}: a statement of {} fails", tick, number);
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }

        void pause() {
            isPaused = true;
            run(random.nextInt(3 * TICKS_PER_SECOND, 20 * TICKS_PER_SECOND));
            isPaused = false;
        }

        void close() {
            try {
                source.close();
            } catch (Exception e) {
                simulation.trace("tick {}: instance {} stops without the database", tick, number);
            }
        }

        @Override
        public void send(StoredMessage message) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<Publication> start(StoredMessage message) {
            Sent sent = new Sent(message);
            producer.add(sent);
            return Optional.of(sent);
        }

        @Override
        public void abort() {
            producer.forEach(sent -> sent.result.completeExceptionally(new CancellationException()));
            producer.clear();
        }

        @Override
        public List<Sighting> scan(long afterLane, int limit) throws SQLException {
            statement();
            queryMillis += hasSnapshot ? random.nextInt(300) : 0;
            return store.scan(afterLane, limit);
        }

        @Override
        public List<Sighting> scanById(long afterId, int limit) throws SQLException {
            statement();
            List<Sighting> page = store.scanById(afterId, limit);
            for (Sighting found : page) {
                boolean isBehind =
                        table.headMap(afterId, true).values().stream().anyMatch(row -> row.lane == found.lane());
                sometimesBehindSnapshot(isBehind ? BEHIND : RECENT);
            }
            return page;
        }

        @Override
        public List<Row> rows(Collection<Long> lanes, int limit) throws SQLException {
            queryMillis += hasSnapshot ? random.nextInt(120) : 0;
            statement();
            List<Row> read = store.rowsWhere(row -> lanes.contains(row.lane) && !isHiddenByBug(row), limit);
            for (Row row : read) {
                table.get(row.id()).wasLoaded = true;
                position = Math.max(position, row.id());
            }
            statement();
            return read;
        }

        @Override
        public List<Row> rowsWithoutIndex(Collection<Long> lanes, int limit) throws SQLException {
            sometimesBehindSnapshot(SEQUENTIAL);
            return rows(lanes, limit);
        }

        @Override
        public Map<RowKey, String> contents(Collection<RowKey> rows) throws SQLException {
            statement();
            return store.contents(rows);
        }

        @Override
        public OptionalLong lastId() throws SQLException {
            statement();
            return bug == Bug.LATE_PUBLICATION_IS_NOT_REPAIRED ? OptionalLong.empty() : store.lastId();
        }

        @Override
        public void delete(List<RowKey> rows, String member) throws SQLException {
            statement();
            store.delete(rows, member);
            statement();
        }

        @Override
        public void postpone(List<Failure> failures) throws SQLException {
            statement();
            store.postpone(failures);
        }

        @Override
        public StoredRoster roster() throws SQLException {
            statement();
            return store.roster();
        }

        @Override
        public boolean replaceRoster(long revision, String text) throws SQLException {
            statement();
            if (roster.revision == revision) {
                noteLostRepairs(Roster.parse(text));
            }
            boolean isCurrent = store.replaceRoster(revision, text);
            statement();
            if (isCurrent) {
                retriedSinceRenewal.clear();
            }
            return isCurrent;
        }

        /**
         * Models a documented limit: a handover that the previous renewal began is completed even if a retry has succeeded since. A new lost
         * member names the slots that are handed over with a request outstanding.
         */
        private void noteLostRepairs(Roster renewed) {
            for (Roster.Member member : renewed.lost()) {
                for (StoredMessage message : retriedSinceRenewal) {
                    if (!roster.text.contains(member.id())
                            && Lane.isIn(Lane.of(BRANCH, message, true), member.slots())) {
                        keyOf(message).unrepaired.add(Long.parseLong(message.id()));
                    }
                }
            }
        }

        private void inBackground(Runnable sweep) {
            sometimesBehindSnapshot(BACKGROUND);
            later(3 * TICKS_PER_SECOND, sweep);
        }

        /** Called before a statement, and after one whose answer can be late or lost. */
        private void statement() throws SQLException {
            if (pausesInStep && random.nextInt(10) == 0) {
                pausesInStep = false;
                simulation.sometimes(PAUSE_IN_STEP);
                pause();
            }
            if (tick < trafficUntil && random.nextInt(100) == 0) {
                throw new SQLException("The connection is broken");
            }
        }

        private boolean isHiddenByBug(StoredRow row) {
            return switch (bug) {
                case UNDECIDED_ROW_IS_SKIPPED -> row.isHeld;
                case LATER_ROW_COMMITS_FIRST_AND_HIDES_AN_EARLIER_ONE -> !row.wasLoaded && row.id <= position;
                default -> false;
            };
        }

        private long nanos() {
            return Duration.ofMillis(tick * TICK_MILLIS + queryMillis).toNanos();
        }

        private final class Sent implements Publication {

            private final StoredMessage message;
            private final CompletableFuture<Void> result = new CompletableFuture<>();
            private boolean isFollowed;
            private boolean isDelayed;

            Sent(StoredMessage message) {
                this.message = message;
            }

            @Override
            public CompletionStage<Void> result() {
                return result;
            }

            @Override
            public boolean mayArriveLater() {
                return isDelayed && bug != Bug.TIMEOUT_IS_TAKEN_FOR_A_DEAD_REQUEST;
            }

            @Override
            public Optional<Publication> follow(StoredMessage next) {
                isFollowed = !result.isCompletedExceptionally();
                return isFollowed ? start(next) : Optional.empty();
            }

            /** The episode lasts until the last repair, because the next fault could stop the instance that makes it. */
            private void delay() {
                isDelayed = true;
                delayed.add(message);
                repairedByTick = tick + (Roster.MEMORY.toSeconds() + 30) * TICKS_PER_SECOND;
                later(50 * TICKS_PER_SECOND, () -> {
                    simulation.sometimes(DELAYED);
                    arrive(message, number);
                });
            }

            /** A failed message may have arrived. */
            void transmit() {
                boolean isUnreachable = isCutOff && message.address().equals("topic0");
                if (isUnreachable) {
                    simulation.trace("tick {}: instance {} cannot send message {}", tick, number, message.id());
                    simulation.sometimes(CUT_OFF);
                }
                boolean fails = isUnreachable || (tick < trafficUntil && random.nextInt(12) == 0);
                if (!fails || (!isUnreachable && random.nextBoolean())) {
                    arrive(message, number);
                } else if (!isUnreachable && delaysRequests) {
                    delay();
                }
                if (!fails) {
                    delayed.stream().filter(one -> keyOf(one) == keyOf(message)).forEach(retriedSinceRenewal::add);
                    result.complete(null);
                    return;
                }
                result.completeExceptionally(new IllegalStateException("No acknowledgement"));
                if (isFollowed && bug != Bug.FOLLOWER_SURVIVES_A_FAILURE) {
                    abort();
                }
            }
        }
    }
}
