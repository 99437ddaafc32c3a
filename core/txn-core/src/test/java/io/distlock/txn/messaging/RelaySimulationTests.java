package io.distlock.txn.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.simulation.Seeds;
import io.distlock.txn.engine.SilentLog;
import io.distlock.txn.messaging.RelayScenario.Bug;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three instances deliver ordered messages while they pause, crash and restart, and while the broker and the database fail. */
@Tag("slow")
@ExtendWith(SilentLog.class)
class RelaySimulationTests {

    @Test
    void eachKeyKeepsItsOrderAndEndsWithItsLastMessage() {
        Seeds.first(40).sometimes(RelayScenario.SOMETIMES).run(simulation -> new RelayScenario(simulation, Bug.NONE)
                .play());
    }

    @Test
    void slowSweepsChangeNeitherOrderNorDelivery() {
        Seeds.first(40)
                .sometimes(RelayScenario.SOMETIMES_BEHIND_SNAPSHOT)
                .run(simulation -> new RelayScenario(simulation, Bug.NONE).playBehindSnapshot());
    }

    @ParameterizedTest
    @CsvSource({
        "NEXT_INSTANCE_STARTS_BEFORE_THE_PREVIOUS_HAS_STOPPED, ends with",
        "LATE_PUBLICATION_IS_NOT_REPAIRED, ends with",
        "TIMEOUT_IS_TAKEN_FOR_A_DEAD_REQUEST, ends with",
        "LATER_ROW_COMMITS_FIRST_AND_HIDES_AN_EARLIER_ONE, overtakes",
        "UNDECIDED_ROW_IS_SKIPPED, overtakes",
        "FOLLOWER_SURVIVES_A_FAILURE, overtakes"
    })
    void deliberateBugIsCaught(Bug bug, String violation) {
        Seeds.Finding finding = Seeds.first(300)
                .sometimes(RelayScenario.SOMETIMES)
                .mustCatch(bug.name(), simulation -> new RelayScenario(simulation, bug).play());

        assertThat(finding.failure()).hasMessageContaining(violation);
    }
}
