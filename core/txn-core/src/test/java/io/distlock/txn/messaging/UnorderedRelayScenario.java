package io.distlock.txn.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.Problem;
import io.distlock.diagnostics.catalog.MessageProblem;
import io.distlock.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Bursts of transactions that each send to several keys and destinations. Each run has one {@link Fault}.
 */
final class UnorderedRelayScenario {

    enum Fault {
        SLOW_BROKER,
        DEAD_PARTITION,
        FAILED_REQUESTS_AND_CRASH
    }

    private static final String CRASH = "an instance crashes with messages in flight";
    private static final String LARGE = "a call nearly fills a row";
    private static final String REWRITES = "callbacks send enough messages for a warning";

    static final String[] SOMETIMES = {CRASH, LARGE, REWRITES};

    private static final List<String> DESTINATIONS = List.of("orders", "stock", "invoices");
    private static final int CALLBACK_MESSAGES_MAX = 100;

    /** 750 KB in Base64. */
    private static final int CALL_LENGTH_MAX = 1_000_000;

    /** Covers a probe and the reservations of shared keys, but not a backlog that moves by one row every 2 s. */
    private static final Duration HEALTHY_DELAY_MAX = Duration.ofSeconds(5);

    private final Simulation simulation;
    private final RandomGenerator random;
    private final UnorderedService service;

    /** How many keys the messages after the first of a call choose from. */
    private final int sharedKeys;

    private boolean expectsWarning;

    private UnorderedRelayScenario(Simulation simulation, UnorderedService service) {
        this.simulation = simulation;
        this.random = simulation.newRandom();
        this.service = service;
        this.sharedKeys = oneOf(1, 3, 12);
    }

    static void play(Simulation simulation, Fault fault, UnorderedRelayBug bug) throws Exception {
        try (UnorderedService service = new UnorderedService(simulation, bug)) {
            new UnorderedRelayScenario(simulation, service).run(fault);
        }
    }

    private void run(Fault fault) throws Exception {
        service.broker.pipeline(random.nextInt(4) > 0);
        service.broker.respondAfter(() -> random.nextInt(1, 10));
        switch (fault) {
            case DEAD_PARTITION -> deadPartition();
            case FAILED_REQUESTS_AND_CRASH -> failures();
            case SLOW_BROKER -> slowBroker();
        }
        List<Problem> reported = new ArrayList<>();
        service.problems.counts().observe((key, count) -> reported.add(key.problem()));
        assertThat(reported.contains(MessageProblem.REWRITTEN))
                .as("warning of rewrites")
                .isEqualTo(expectsWarning);
    }

    private void slowBroker() throws Exception {
        int latency = oneOf(50, 250, 300, 400, 700, 1500);
        int jitter = oneOf(1, 20, latency);
        service.broker.respondAfter(() -> latency + simulation.random().nextInt(jitter));
        burst(this::anyKey);
        unusualCall();
        simulation.runFor(Duration.ofMillis(random.nextInt(3000)));
        burst(this::anyKey);
        service.drain();
        service.promises.checkDelivery();
        service.promises.checkFaultlessDelivery();
    }

    private void deadPartition() throws Exception {
        int dead = random.nextInt(PartitionedBroker.PARTITIONS);
        Predicate<StoredMessage> isDead = message ->
                message.destination().equals(DESTINATIONS.get(0)) && PartitionedBroker.partition(message) == dead;
        service.broker.stopPartitions(isDead);
        burst(() -> dead + PartitionedBroker.PARTITIONS * anyKey());
        simulation.runFor(Duration.ofMillis(oneOf(0, 1000, 15_000)));
        burst(this::anyKey);
        simulation.runFor(HEALTHY_DELAY_MAX);
        service.promises.checkHealthyPartitions(isDead);
        service.broker.restartPartitions();
        service.drain();
        service.promises.checkDelivery();
    }

    private void failures() throws Exception {
        service.broker.failWhen(() -> random.nextInt(5) == 0);
        unusualCall();
        burst(this::anyKey);
        if (service.broker.inFlight() > 0) {
            simulation.sometimes(CRASH);
            service.crash(random.nextInt(UnorderedService.INSTANCES));
        }
        simulation.runFor(Duration.ofSeconds(15));
        service.broker.failWhen(() -> false);
        service.drain();
        service.promises.checkDelivery();
    }

    /** Most calls come from one thread and begin with one destination, so that they exceed its {@link OutageLimit}. */
    private void burst(IntSupplier firstKey) throws Exception {
        int pauseMillisMax = oneOf(2, 5, 10, 40);
        boolean isMixed = random.nextBoolean();
        for (int left = random.nextInt(15, 35); left > 0; left--) {
            List<StoredMessage> messages = new ArrayList<>();
            messages.add(service.message(
                    DESTINATIONS.get(isMixed ? mostlyZero(DESTINATIONS.size()) : 0), firstKey.getAsInt(), 10));
            messages.addAll(messages(random.nextInt(3), oneOf(10, 10, 10, 3000)));
            service.commit(isMixed ? mostlyZero(UnorderedService.INSTANCES) : 0, messages, messages(mostlyZero(3), 10));
            simulation.runFor(Duration.ofMillis(random.nextInt(pauseMillisMax)));
        }
    }

    private void unusualCall() throws Exception {
        switch (random.nextInt(10)) {
            case 0 -> {
                simulation.sometimes(LARGE);
                service.commit(0, messages(5, CALL_LENGTH_MAX / 5), List.of());
            }
            case 1 -> {
                simulation.sometimes(REWRITES);
                expectsWarning = true;
                service.commit(0, messages(1, 10), messages(CALLBACK_MESSAGES_MAX + 1, 10));
            }
            case 2 -> service.commit(0, messages(1, 10), messages(CALLBACK_MESSAGES_MAX, 10));
            default -> {}
        }
    }

    private List<StoredMessage> messages(int count, int length) {
        return Stream.generate(() -> service.message(
                        DESTINATIONS.get(random.nextInt(DESTINATIONS.size())), random.nextInt(sharedKeys), length))
                .limit(count)
                .toList();
    }

    private int anyKey() {
        return random.nextInt(20);
    }

    private int mostlyZero(int bound) {
        return random.nextInt(5) == 0 ? random.nextInt(bound) : 0;
    }

    private int oneOf(int... values) {
        return values[random.nextInt(values.length)];
    }
}
