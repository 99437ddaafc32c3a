package io.distlock.lock.zookeeper;

import io.distlock.simulation.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The store and the engine on an ensemble whose sessions end at other times for the servers than for their clients. */
@Tag("slow")
class ZooKeeperLockSimulationTests {

    @Test
    void oneHoldsTheLockAndAllAreServed() {
        Seeds.first(500)
                .sometimes(OldSessionsScenario.SOMETIMES)
                .run(simulation -> new OldSessionsScenario(simulation, SessionBug.NONE).play());
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void deliberateBugIsCaught(SessionBug bug) {
        Seeds.first(2_000)
                .likely(116, 1305, 642, 36)
                .sometimes(OldSessionsScenario.SOMETIMES)
                .mustCatch(bug.name(), simulation -> new OldSessionsScenario(simulation, bug).play());
    }
}
