package io.distlock.txn.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.simulation.Simulation;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The probes of {@link BranchSource} when each transaction sends to {@code orders} and then to {@code stock}. */
class PartitionProbesTests {

    private final Simulation simulation = Simulation.withSeed(1);
    private final UnorderedService service;

    PartitionProbesTests() throws SQLException {
        service = new UnorderedService(simulation, UnorderedRelayBug.NONE);
    }

    @AfterEach
    void close() throws SQLException {
        service.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 1500, 5000})
    void slowBrokerKeepsTheOrderOfAKeyInSecondMessages(int latencyMillis) throws Exception {
        service.broker.respondAfter(() -> latencyMillis);
        for (int order = 0; order < 30; order++) {
            commit(order / 3, 0);
        }

        service.drain();

        assertThat(service.promises.arrivalsAt("stock")).hasSize(30).isSorted();
    }

    @Test
    void healthyPartitionDoesNotWaitForADeadBacklogThatSharesAKey() throws Exception {
        service.broker.stopPartitions(message -> PartitionedBroker.partition(message) == 1);
        for (int order = 0; order < 30; order++) {
            commit(1, 0);
        }
        commit(2, 0);

        simulation.runFor(Duration.ofSeconds(2));

        assertThat(service.promises.arrivalsAt("stock")).hasSize(1);
    }

    @Test
    void outageStartsOnlyTheRowsThatAProbeWouldOvertake() throws Exception {
        service.broker.stopPartitions(message -> true);
        for (int order = 0; order < 30; order++) {
            commit(order * PartitionedBroker.PARTITIONS, order);
        }
        commit(1, 20);
        commit(1, 20);

        simulation.runFor(Duration.ofSeconds(1));

        assertThat(service.broker.inFlight())
                .as("ten deliveries, two probes and one predecessor")
                .isEqualTo(13);
    }

    private void commit(int orderKey, int stockKey) throws Exception {
        service.commit(
                0, List.of(service.message("orders", orderKey, 10), service.message("stock", stockKey, 10)), List.of());
        simulation.runFor(Duration.ofMillis(2));
    }
}
