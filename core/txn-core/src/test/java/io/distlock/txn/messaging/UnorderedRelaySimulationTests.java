package io.distlock.txn.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.simulation.Seeds;
import io.distlock.txn.engine.SilentLog;
import io.distlock.txn.messaging.UnorderedRelayScenario.Fault;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two instances deliver messages without {@code ordered} to a broker that is slow, has a dead partition, or fails. */
@Tag("slow")
@ExtendWith(SilentLog.class)
class UnorderedRelaySimulationTests {

    private static final Seeds SEEDS = Seeds.first(20).sometimes(UnorderedRelayScenario.SOMETIMES);

    @Test
    void promisesOfTheManualHold() {
        SEEDS.run(simulation -> {
            for (Fault fault : Fault.values()) {
                UnorderedRelayScenario.play(simulation, fault, UnorderedRelayBug.NONE);
            }
        });
    }

    @ParameterizedTest
    @CsvSource({
        "ROWS_OF_A_CALL_ARE_NOT_MERGED, SLOW_BROKER, overtakes in its call",
        "FOLLOWER_SURVIVES_A_FAILURE, FAILED_REQUESTS_AND_CRASH, overtakes in its call",
        "COMMIT_IS_NOT_ANNOUNCED, SLOW_BROKER, overtakes in its key",
        "PARTITIONS_ARE_NOT_PROBED, DEAD_PARTITION, a dead partition delays",
        "FAILURE_IS_TAKEN_FOR_SUCCESS, FAILED_REQUESTS_AND_CRASH, lost messages",
        "CALLBACK_MESSAGE_IS_STORED_TWICE, SLOW_BROKER, duplicated messages",
        "CALLBACK_MESSAGE_LOSES_ITS_PAYLOAD, SLOW_BROKER, changed messages",
        "REWRITES_ARE_NOT_REPORTED, SLOW_BROKER, warning of rewrites"
    })
    void deliberateBugIsCaught(UnorderedRelayBug bug, Fault fault, String violation) {
        Seeds.Finding finding =
                SEEDS.mustCatch(bug.name(), simulation -> UnorderedRelayScenario.play(simulation, fault, bug));

        assertThat(finding.failure()).hasMessageContaining(violation);
    }
}
