package io.distlock.txn.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.Problems;
import io.distlock.simulation.Simulation;
import io.distlock.txn.tcc.OutboxTable;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A service that stores and relays unordered messages with the production classes, on virtual time. Each instance has one thread that
 * commits. Confined to one thread.
 */
final class UnorderedService implements AutoCloseable {

    static final int INSTANCES = 2;

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);

    final PartitionedBroker broker;
    final UnorderedPromises promises;
    final Problems problems = Problems.withDefaults();

    private final Simulation simulation;
    private final UnorderedRelayBug bug;
    private final VirtualTimeDatabase database;
    private final MessageTables tables;
    private final List<Instance> instances = new ArrayList<>();
    private long lastId;

    UnorderedService(Simulation simulation, UnorderedRelayBug bug) throws SQLException {
        this.simulation = simulation;
        this.bug = bug;
        this.promises = new UnorderedPromises(simulation);
        this.broker = new PartitionedBroker(
                simulation, bug, promises::arrived, () -> instances.forEach(each -> each.stepAfter(0)));
        this.database = new VirtualTimeDatabase(simulation.time());
        this.tables = new MessageTables(
                new OutboxTable("messages", database, TestTimeout.LIMIT),
                new MessageTable("messages", database, TestTimeout.LIMIT),
                false);
        Stream.generate(Instance::new).limit(INSTANCES).forEach(instances::add);
    }

    /** Creates a message whose ID is the next number. */
    StoredMessage message(String destination, int key, int length) {
        return new StoredMessage(
                "" + ++lastId,
                "test",
                "t",
                destination,
                Map.of(StoredMessage.KEY, "" + key, "value", "x".repeat(length)));
    }

    /** Commits a call. JPA callbacks send their messages after the others have been merged into one row. */
    void commit(int thread, List<StoredMessage> messages, List<StoredMessage> fromCallbacks) throws Exception {
        Instance instance = instances.get(thread);
        LocalMessages local =
                new MessageParticipant(tables, instance.relay).local(UnaryOperator.identity(), simulation.random());
        database.inTransaction(connection -> {
            add(local, connection, messages);
            if (bug != UnorderedRelayBug.ROWS_OF_A_CALL_ARE_NOT_MERGED) {
                local.write(connection);
            }
            add(
                    local,
                    connection,
                    fromCallbacks.stream().flatMap(this::asStored).toList());
            return local;
        });
        promises.committed(
                thread, Stream.concat(messages.stream(), fromCallbacks.stream()).toList());
        if (bug != UnorderedRelayBug.COMMIT_IS_NOT_ANNOUNCED
                || simulation.random().nextBoolean()) {
            local.committed();
        }
        instance.stepAfter(0);
    }

    /** Replaces an instance. Its requests in flight still reach the broker. */
    void crash(int number) {
        simulation.trace("instance {} crashes", number);
        instances.set(number, new Instance()).nextStep.cancel(false);
    }

    /** Runs until the table is empty and nothing is in flight. */
    void drain() throws Exception {
        for (int left = 200; tables.branches().backlog().size() > 0 || broker.inFlight() > 0; left--) {
            assertThat(left).as("retry intervals left to empty the table").isPositive();
            simulation.runFor(RETRY_INTERVAL);
        }
    }

    @Override
    public void close() throws SQLException {
        instances.forEach(instance -> instance.nextStep.cancel(false));
        database.close();
    }

    private static void add(LocalMessages local, Connection connection, List<StoredMessage> messages)
            throws SQLException {
        for (StoredMessage message : messages) {
            local.add(connection, id -> message);
        }
    }

    private Stream<StoredMessage> asStored(StoredMessage fromCallback) {
        return switch (bug) {
            case CALLBACK_MESSAGE_IS_STORED_TWICE -> Stream.of(fromCallback, fromCallback);
            case CALLBACK_MESSAGE_LOSES_ITS_PAYLOAD -> Stream.of(fromCallback.withoutPayload());
            default -> Stream.of(fromCallback);
        };
    }

    private final class Instance {

        private final MessageRelay relay = new MessageRelay(
                "test", tables, broker, RETRY_INTERVAL, simulation.time()::nanoTime, simulation.newRandom());
        private final MessageRelay.Run run = relay.start(Runnable::run);
        private Future<?> nextStep = new CompletableFuture<Void>();

        Instance() {
            if (bug != UnorderedRelayBug.REWRITES_ARE_NOT_REPORTED) {
                relay.reportTo(problems);
            }
            stepAfter(0);
        }

        /** Stands in for the loop of {@link MessageRelay.Run#run}. */
        void stepAfter(long nanos) {
            nextStep.cancel(false);
            nextStep = simulation
                    .scheduler()
                    .schedule(
                            () -> stepAfter(Math.min(run.step(), MessageRelay.GUARD_INTERVAL.toNanos())),
                            nanos,
                            TimeUnit.NANOSECONDS);
        }
    }
}
