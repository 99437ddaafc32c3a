package io.distlock.txn.autoconfigure.joined;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.autoconfigure.RecordingParticipant;
import io.distlock.txn.autoconfigure.VisibleWarnings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.LoggerFactory;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Setups of an initiator that lose data although every call succeeds. */
@ExtendWith({OutputCaptureExtension.class, VisibleWarnings.class})
class SilentLossTests {

    private static final String NO_SERVICES = "distlock.txn.services=";

    private final ApplicationContextRunner runner = JoinedApplication.runner().withUserConfiguration(OneDatabase.class);

    private final Logger startup = (Logger) LoggerFactory.getLogger("io.distlock.txn.autoconfigure.EngineAssembly");

    @BeforeEach
    void showStartupLine() {
        startup.setLevel(Level.INFO);
    }

    @AfterEach
    void hideStartupLine() {
        startup.setLevel(null);
    }

    @Test
    void annotatedMethodWithNothingToCoordinateWarns(CapturedOutput output) {
        runner.withBean(Orders.class).withPropertyValues(NO_SERVICES).run(context -> assertThat(output)
                .containsOnlyOnce(TransactionProblem.NOTHING_TO_COORDINATE.tag())
                .contains("integration: joined connections; services: none"));
    }

    @Test
    void listOfServicesParticipantOrMissingAnnotationIsQuiet(CapturedOutput output) {
        runner.withBean(Orders.class)
                .run(context -> assertThat(output).contains("integration: joined connections; services: order, stock"));
        runner.withPropertyValues(NO_SERVICES)
                .run(context -> assertThat(context).hasNotFailed());
        runner.withBean(Orders.class)
                .withBean(RecordingParticipant.class, () -> new RecordingParticipant("stock"))
                .withPropertyValues(NO_SERVICES)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output).doesNotContain(TransactionProblem.NOTHING_TO_COORDINATE.tag());
    }

    static class Orders {

        @DistributedTransaction
        public void place() {}
    }
}
