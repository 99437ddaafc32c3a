package io.distlock.txn.autoconfigure.joined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.autoconfigure.RecordingParticipant;
import io.distlock.txn.autoconfigure.VisibleWarnings;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Setups of an initiator that lose data although every call succeeds. */
@ExtendWith({OutputCaptureExtension.class, VisibleWarnings.class})
class SilentLossTests {

    private static final String NO_SERVICES = "distlock.txn.services=";

    private final ApplicationContextRunner runner = JoinedApplication.runner().withUserConfiguration(OneDatabase.class);

    private final ApplicationContextRunner withLocks =
            runner.withBean("otherLocks", DefaultLockRegistry.class).withBean(LockUser.class);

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
                .contains("integration: local transactions; services: none"));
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

    @ParameterizedTest
    @ValueSource(strings = {"distlock.txn.services=order", NO_SERVICES})
    void writeBesideAnotherLockLibraryWarns(String mode, CapturedOutput output) {
        withLocks.withPropertyValues(mode).run(context -> {
            JoinedApplication.commit(context, () -> JoinedApplication.notes(context.getBean(DataSource.class)));
            assertThat(output).doesNotContain(TransactionProblem.OTHER_LOCK_LIBRARY.tag());

            write(context);
            write(context);

            assertThat(output)
                    .containsOnlyOnce(TransactionProblem.OTHER_LOCK_LIBRARY.tag())
                    .contains("[otherLocks]");
        });
    }

    @Test
    void lockLibraryThatNoClassUsesIsQuiet(CapturedOutput output) {
        runner.withBean(DefaultLockRegistry.class).run(SilentLossTests::write);

        assertThat(output).doesNotContain(TransactionProblem.OTHER_LOCK_LIBRARY.tag());
    }

    @Test
    void rejectedLockLibraryRollsTheWriteBack() {
        withLocks
                .withPropertyValues("distlock.diagnostics.reject=txn.other-lock-library")
                .run(context -> {
                    assertThatThrownBy(() -> write(context))
                            .hasStackTraceContaining(TransactionProblem.OTHER_LOCK_LIBRARY.tag());
                    assertThat(JoinedApplication.notes(context.getBean(DataSource.class)))
                            .isEmpty();
                });
    }

    private static void write(ApplicationContext context) throws Exception {
        TransactionTemplate local = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
        JoinedApplication.commit(
                context,
                () -> local.executeWithoutResult(
                        status -> JoinedApplication.insert(context.getBean(DataSource.class), "order")));
    }

    static class Orders {

        @DistributedTransaction
        public void place() {}
    }

    record LockUser(LockRegistry<?> locks) {}
}
