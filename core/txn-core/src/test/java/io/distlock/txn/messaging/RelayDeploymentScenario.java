package io.distlock.txn.messaging;

import static io.distlock.txn.messaging.SimulatedMessageStore.TICKS_PER_SECOND;
import static io.distlock.txn.messaging.SimulatedMessageStore.TICK_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.simulation.Simulation;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.messaging.SimulatedMessageStore.SharedRoster;
import io.distlock.txn.messaging.SimulatedMessageStore.StoredRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Rolling deployments replace each instance of the real {@link LaneSource} and {@link Dispatcher} under load, while requests to the broker
 * stall. Every message must arrive, and its first delivery must follow those of its key's earlier messages. A duplicate may arrive at any
 * time.
 */
final class RelayDeploymentScenario {

    enum Bug {
        NONE,
        STOPPING_INSTANCE_TAKES_STALLED_REQUESTS_FOR_DELIVERED,
        STOPPING_INSTANCE_TAKES_DROPPED_REQUESTS_FOR_DELIVERED
    }

    private static final String AFTER_REBALANCE =
            "a request arrives after its running instance has handed the slot over";
    private static final String AFTER_STOP =
            "a request arrives after its instance has stopped and the slot is taken over";
    private static final String AFTER_KILL =
            "a request arrives after its instance was killed and the slot is taken over";
    private static final String FIRST_DELIVERY = "a request that arrives after a handover is a first delivery";
    private static final String OUTDATED = "a request that arrives after a handover follows later messages";

    static final String[] SOMETIMES = {AFTER_REBALANCE, AFTER_STOP, AFTER_KILL, FIRST_DELIVERY, OUTDATED};

    private static final int DEPLOYMENTS = 2;
    private static final BranchId BRANCH =
            new BranchId(new TransactionId("0".repeat(16), "0".repeat(16), 1), "1", "messages");

    private final Simulation simulation;
    private final Bug bug;
    private final RandomGenerator random;
    private final NavigableMap<Long, StoredRow> table = new TreeMap<>();
    private final SharedRoster roster = new SharedRoster();
    private final NavigableMap<Long, List<Runnable>> lateArrivals = new TreeMap<>();
    private final List<Key> keys = IntStream.range(0, 16).mapToObj(Key::new).toList();
    private final List<Instance> running = new ArrayList<>();
    private final List<String> orderViolations = new ArrayList<>();
    private long tick;
    private long lastId;
    private int lastInstance;
    private boolean hasTraffic = true;

    private static final class Key {

        private final int number;
        private final MessageSequence messages = new MessageSequence();
        private long highestArrived;

        Key(int number) {
            this.number = number;
        }
    }

    RelayDeploymentScenario(Simulation simulation, Bug bug) {
        this.simulation = simulation;
        this.bug = bug;
        this.random = simulation.random();
    }

    void play() {
        IntStream.range(0, random.nextInt(1, 4)).forEach(unused -> start());
        for (int deployment = 0; deployment < DEPLOYMENTS; deployment++) {
            List.copyOf(running).forEach(this::replace);
        }
        runForUpTo(10);
        settle();
        for (Key key : keys) {
            assertThat(key.messages.missing())
                    .as("lost messages of key %d", key.number)
                    .isEmpty();
        }
        // Checked last, because the successor of a lost message also violates the order.
        assertThat(orderViolations).as("first deliveries out of order").isEmpty();
    }

    /** The new instance starts either before the old one stops, or afterwards. */
    private void replace(Instance old) {
        runForUpTo(10);
        if (random.nextBoolean()) {
            start();
            runForUpTo(10);
            stop(old);
        } else {
            stop(old);
            runForUpTo(10);
            start();
        }
    }

    private void start() {
        running.add(new Instance(++lastInstance));
        simulation.trace("tick {}: instance {} starts", tick, lastInstance);
    }

    /** Drains for up to five seconds, as {@link MessageRelay} does, unless the instance is killed. */
    private void stop(Instance instance) {
        instance.isKilled = random.nextInt(4) == 0;
        if (!instance.isKilled) {
            for (int left = 5 * TICKS_PER_SECOND; left > 0 && !instance.source.isIdle(); left--) {
                runTick();
            }
            instance.close();
        }
        running.remove(instance);
        simulation.trace("tick {}: instance {} {}", tick, instance.number, instance.isKilled ? "is killed" : "stops");
    }

    private void settle() {
        hasTraffic = false;
        for (int left = 700 * TICKS_PER_SECOND; !table.isEmpty() || !lateArrivals.isEmpty(); left--) {
            assertThat(left)
                    .as("ticks left to deliver rows %s with the roster %s", table.keySet(), roster.text)
                    .isPositive();
            runTick();
        }
    }

    private void runForUpTo(int seconds) {
        for (int left = random.nextInt(seconds * TICKS_PER_SECOND); left > 0; left--) {
            runTick();
        }
    }

    private void runTick() {
        tick++;
        Stream.ofNullable(lateArrivals.remove(tick)).flatMap(List::stream).forEach(Runnable::run);
        if (hasTraffic && !running.isEmpty()) {
            commit(keys.get(random.nextInt(keys.size())));
        }
        running.forEach(Instance::tick);
    }

    private void commit(Key key) {
        long id = ++lastId;
        StoredMessage message =
                new StoredMessage("" + id, "test", "t", "topic" + key.number % 2, Map.of("key", "" + key.number));
        StoredRow row = new StoredRow(id, Lane.of(BRANCH, message, true), message);
        row.isVisible = true;
        table.put(id, row);
        key.messages.commit(id);
        running.get(random.nextInt(running.size())).source.committed(List.of(row.lane));
    }

    private void arrive(StoredMessage message, Instance from) {
        Key key = keyOf(message);
        long id = Long.parseLong(message.id());
        simulation.trace("tick {}: message {} of key {} arrives from {}", tick, id, key.number, from.number);
        List<Long> overtaken = key.messages.arrive(id);
        if (!overtaken.isEmpty()) {
            orderViolations.add("tick %d: message %d overtakes %s".formatted(tick, id, overtaken));
        }
        key.highestArrived = Math.max(key.highestArrived, id);
    }

    /** The delay is up to 20 s, which is about the time of a takeover, or up to two minutes, which can outlast the deployment. */
    private void delay(List<StoredMessage> messages, Instance from) {
        long arrivalTick = tick + 1 + random.nextInt((random.nextBoolean() ? 20 : 120) * TICKS_PER_SECOND);
        for (StoredMessage message : messages) {
            Optional<String> formerOwner = ownerOf(message);
            lateArrivals
                    .computeIfAbsent(arrivalTick, unused -> new ArrayList<>())
                    .add(() -> {
                        Optional<String> owner = ownerOf(message);
                        if (owner.isPresent() && !owner.equals(formerOwner)) {
                            countArrivalAfterHandover(message, from);
                        }
                        arrive(message, from);
                    });
        }
    }

    private void countArrivalAfterHandover(StoredMessage message, Instance from) {
        if (running.contains(from)) {
            simulation.sometimes(AFTER_REBALANCE);
        } else {
            simulation.sometimes(from.isKilled ? AFTER_KILL : AFTER_STOP);
        }
        Key key = keyOf(message);
        long id = Long.parseLong(message.id());
        if (key.messages.missing().contains(id)) {
            simulation.sometimes(FIRST_DELIVERY);
        } else if (id < key.highestArrived) {
            simulation.sometimes(OUTDATED);
        }
    }

    private Optional<String> ownerOf(StoredMessage message) {
        return Roster.parse(roster.text).live().stream()
                .filter(member -> Lane.isIn(Lane.of(BRANCH, message, true), member.slots()))
                .map(Roster.Member::id)
                .findFirst();
    }

    private Key keyOf(StoredMessage message) {
        return keys.get(Integer.parseInt(message.key().orElseThrow()));
    }

    private long nanos() {
        return Duration.ofMillis(tick * TICK_MILLIS).toNanos();
    }

    private final class Instance {

        private final int number;
        private final StallingSender sender;
        private final Dispatcher dispatcher;
        private final LaneSource source;
        private boolean isKilled;

        Instance(int number) {
            this.number = number;
            this.sender = new StallingSender(
                    simulation.newRandom(), message -> arrive(message, this), messages -> delay(messages, this));
            LongSupplier nanos = RelayDeploymentScenario.this::nanos;
            RelayWarnings warnings = new RelayWarnings(nanos);
            this.dispatcher = new Dispatcher("test", sender, Runnable::run, () -> {}, warnings);
            this.source = new LaneSource(
                    new SimulatedMessageStore(table, roster, () -> tick),
                    new RelayContext(
                            dispatcher, sender, Duration.ofSeconds(1), () -> {}, warnings, nanos, Runnable::run),
                    simulation.newRandom());
        }

        void tick() {
            sender.tick(hasTraffic);
            dispatcher.run();
            try {
                var unused = source.step();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }

        void close() {
            if (bug != Bug.NONE) {
                sender.acknowledgeFalsely(bug == Bug.STOPPING_INSTANCE_TAKES_STALLED_REQUESTS_FOR_DELIVERED);
                dispatcher.run();
            }
            sender.abort();
            try {
                source.close();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
