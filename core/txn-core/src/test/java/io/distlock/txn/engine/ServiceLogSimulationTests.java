package io.distlock.txn.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.simulation.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Transactions across services that each have their own log, on a faulty network with crashes. */
@Tag("slow")
@ExtendWith(SilentLog.class)
class ServiceLogSimulationTests {

    @Test
    void transactionsAreAtomicAndComplete() {
        Seeds.first(240)
                .sometimes(ServiceLogScenario.SOMETIMES)
                .run(simulation -> new ServiceLogScenario(simulation, RemoteBug.NONE).play());
    }

    @ParameterizedTest
    @EnumSource(names = {"UNREACHABLE_MEANS_ABORT", "CLONED_LOG_ANSWERS"})
    void deliberateBugIsCaughtAsLostCommit(RemoteBug bug) {
        Seeds.Finding finding = Seeds.first(2_000)
                .likely(3, 37)
                .sometimes(ServiceLogScenario.SOMETIMES)
                .mustCatch(bug.name(), simulation -> new ServiceLogScenario(simulation, bug).play());

        assertThat(finding.failure()).hasMessageContainingAll("ROLLED_BACK", "COMMIT");
    }
}
