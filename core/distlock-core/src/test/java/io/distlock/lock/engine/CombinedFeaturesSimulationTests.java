package io.distlock.lock.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.simulation.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Safety and liveness when the features of locks are used together. */
@Tag("slow")
class CombinedFeaturesSimulationTests {

    @Test
    void callsCompleteAndKeepTheirLocks() {
        Seeds.first(200)
                .sometimes(CombinedFeaturesScenario.SOMETIMES)
                .run(simulation -> new CombinedFeaturesScenario(simulation, CombinedFeaturesBug.NONE).play());
    }

    @ParameterizedTest
    @CsvSource({
        "KEPT_KEY_TAKEN_OUT_OF_ORDER, Deadlock",
        "SHORT_LEASE_AFTER_HANDOFF, lost a lock",
        "MIN_HOLD_TIME_IGNORED, minimum hold time"
    })
    void deliberateBugIsCaught(CombinedFeaturesBug bug, String symptom) {
        Seeds.Finding finding = Seeds.first(1_000)
                .sometimes(CombinedFeaturesScenario.SOMETIMES)
                .mustCatch(bug.name(), simulation -> new CombinedFeaturesScenario(simulation, bug).play());

        assertThat(finding.failure()).hasStackTraceContaining(symptom);
    }
}
