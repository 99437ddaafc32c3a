package io.distlock.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.generated.Observation.Aspect;
import io.distlock.generated.Options.Client;
import io.distlock.generated.Options.Ending;
import io.distlock.generated.Options.Manager;
import io.distlock.generated.Options.View;
import io.distlock.generated.Verdict.Difference;
import java.util.EnumMap;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.annotation.Propagation;

/** Gives the oracle prepared observations, so that no database is needed. */
class OracleTests {

    private static final Step INSERT = step("insert", List.of(Client.JDBC));
    private static final Step FAILING = step("failingStatement", List.of(Client.JDBC));
    private static final Step INDEPENDENT_INSERT = transaction(Propagation.REQUIRES_NEW, INSERT);
    private static final Step UNDONE_INSERT =
            step("transaction", List.of(Manager.JDBC, Propagation.NESTED, Ending.EXCEPTION), INSERT);

    @Test
    void independentWriteBeforeRejectionMustRemain() {
        Program program = program(rows("independent /1/1/", "joined /2/"), INDEPENDENT_INSERT, INSERT, FAILING);
        Observation rejected = rejectedAfter("/1/1/", "/1/", "/2/");

        assertThat(program.differences(withRows(rejected, "independent /1/1/"))).isEmpty();
        assertThat(program.differences(rejected)).containsExactly(Aspect.ROWS);
        assertThat(program.differences(withRows(rejected, "independent /1/1/", "joined /2/")))
                .containsExactly(Aspect.ROWS);
    }

    @Test
    void independentWriteAfterItsCauseMustRemainIfTheCommitIsRejected() {
        Program program = program(rows("independent /2/1/"), FAILING, INDEPENDENT_INSERT);
        Observation rejected = rejectedAfter("/1/", "/2/1/", "/2/");

        assertThat(program.differences(withRows(rejected, "independent /2/1/"))).isEmpty();
        assertThat(program.differences(rejected)).containsExactly(Aspect.ROWS);
    }

    @Test
    void stepThatRejectionPreventsWritesNothing() {
        Program program = program(rows("independent /2/1/"), FAILING, INDEPENDENT_INSERT);

        assertThat(program.differences(rejectedAfter())).isEmpty();
        assertThat(program.differences(withRows(rejectedAfter(), "independent /2/1/")))
                .containsExactly(Aspect.ROWS);
    }

    @Test
    void rejectionRollsBackTheIndependentTransactionThatItEnds() {
        Program program = program(
                rows("independent /2/1/", "independent /2/2/1/", "independent /2/3/"),
                FAILING,
                transaction(Propagation.REQUIRES_NEW, INSERT, INDEPENDENT_INSERT, INSERT));
        Observation rejected = rejectedAfter("/1/", "/2/1/", "/2/2/1/", "/2/2/");

        assertThat(program.differences(withRows(rejected, "independent /2/2/1/")))
                .isEmpty();
        assertThat(program.differences(rejected)).containsExactly(Aspect.ROWS);
        assertThat(program.differences(withRows(rejected, "independent /2/1/", "independent /2/2/1/")))
                .containsExactly(Aspect.ROWS);
    }

    @Test
    void autoCommittedWriteMustRemainIfRejectionEndsItsMethod() {
        Program program = program(
                rows("independent /2/1/", "independent /2/2/"),
                FAILING,
                transaction(Propagation.NOT_SUPPORTED, INSERT, INSERT));
        Observation rejected = rejectedAfter("/1/", "/2/1/");

        assertThat(program.differences(withRows(rejected, "independent /2/1/"))).isEmpty();
        assertThat(program.differences(rejected)).containsExactly(Aspect.ROWS);
    }

    @Test
    void callbackBeforeRejectionMustReportTheRollback() {
        Program program = program(
                rows().with(Aspect.CALLBACKS, List.of("joined /1/1/ synchronization committed")),
                transaction(Propagation.REQUIRED, step("register", List.of())),
                FAILING);
        Observation rejected = rejectedAfter("/1/1/", "/1/");

        assertThat(program.differences(
                        rejected.with(Aspect.CALLBACKS, List.of("joined /1/1/ synchronization rolled back"))))
                .isEmpty();
        assertThat(program.differences(rejected)).contains(Aspect.CALLBACKS);
    }

    @Test
    void entitiesThatAreLostAfterUndoneWriteCountAsExcused() {
        Program program = program(rows(), UNDONE_INSERT);

        assertThat(program.judge(Mode.INITIATOR_COMMIT, rows()).isEqual()).isTrue();
        assertThat(program.judge(Mode.INITIATOR_COMMIT, lostEntities()))
                .isEqualTo(new Verdict(Set.of(Excuse.UNDETERMINED_TABLES), List.of()));
    }

    @Test
    void otherLostEntitiesAreDifferences() {
        Program undoing = program(rows(), UNDONE_INSERT);

        assertThat(program(rows(), INSERT).differences(lostEntities())).containsExactly(Aspect.LOST_ENTITIES);
        assertThat(undoing.differences(Mode.UNANNOTATED, lostEntities())).containsExactly(Aspect.LOST_ENTITIES);
    }

    @Test
    void lostEntitiesExcuseNoRow() {
        assertThat(program(rows(), UNDONE_INSERT).differences(withRows(lostEntities(), "joined /1/1/")))
                .containsExactly(Aspect.ROWS);
    }

    @Test
    void managerThatIsNoBeanExcusesNoRowWithoutAWarning() {
        Program program = program(
                rows("joined /1/1/"),
                step("transaction", List.of(Manager.OWN_JDBC, Propagation.REQUIRED, Ending.COMMIT), INSERT));

        assertThat(program.differences(Mode.INITIATOR_ROLLBACK, rows("joined /1/1/")))
                .containsExactly(Aspect.ROWS);
    }

    private static Program program(Observation alone, Step... body) {
        return new Program(step("request", List.of(View.NONE), body), alone);
    }

    private static Step transaction(Propagation propagation, Step... body) {
        return step("transaction", List.of(Manager.JDBC, propagation, Ending.COMMIT), body);
    }

    private static Step step(String name, List<Object> arguments, Step... body) {
        return new Step(Step.operationNamed(name), arguments, List.of(body));
    }

    private static Observation rows(String... labels) {
        return withRows(runOf(), labels);
    }

    private static Observation withRows(Observation run, String... labels) {
        return run.with(Aspect.ROWS, List.of(labels));
    }

    private static Observation lostEntities() {
        return runOf().with(Aspect.LOST_ENTITIES, List.of("the untouched country"));
    }

    private static Observation rejectedAfter(String... returned) {
        return runOf(returned).with(Aspect.EXCEPTION, List.of(JoinedProblem.FAILED_STATEMENT.tag()));
    }

    private static Observation runOf(String... returned) {
        return new Observation(new EnumMap<>(Aspect.class), List.of(), Set.of(returned));
    }

    private record Program(Step request, Observation alone) {

        Verdict judge(Mode mode, Observation actual) {
            return new Oracle(request, each -> each == mode ? actual : alone).judge(mode);
        }

        List<Aspect> differences(Observation actual) {
            return differences(Mode.INITIATOR_COMMIT, actual);
        }

        List<Aspect> differences(Mode mode, Observation actual) {
            return judge(mode, actual).differences().stream()
                    .map(Difference::aspect)
                    .toList();
        }
    }
}
