package io.distlock.generated;

import io.distlock.devservers.DatabaseServer;
import io.distlock.generated.Observation.Aspect;
import io.distlock.generated.Options.Ending;
import io.distlock.generated.Options.Manager;
import io.distlock.generated.Options.Release;
import io.distlock.generated.Options.Sql;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A warning or rejection that allows a difference, if the program contains what it is about. Any other message allows none. */
enum Excuse {
    OWN_MANAGER("transaction manager that is not a bean"),
    SECOND_COMMIT("commits on a second connection"),
    CLOSED_WITHOUT_COMMIT("closes a connection of .* without committing"),
    ENTITY_OUTSIDE_TRANSACTION("changes a JPA entity outside any local transaction"),
    ABORTED_BRANCH("current transaction is aborted|A statement failed outside any local transaction"),
    /** After a partial rollback of an insert, InnoDB keeps a gap lock that blocks other inserts. */
    GAP_LOCK("timed out on a row lock"),
    SHARED_ROLLBACK("would also undo the work of another connection");

    private final Pattern message;

    Excuse(String message) {
        this.message = Pattern.compile(message);
    }

    static Optional<Excuse> warning(Step program, Observation run) {
        return find(program, run.warnings())
                .filter(excuse -> !excuse.isRejection())
                .findFirst();
    }

    /** A called service only logs why it votes no. The transaction must have rolled back, unless a warning says otherwise. */
    static Optional<Excuse> rejection(Step program, Observation run) {
        return Stream.concat(find(program, run.get(Aspect.EXCEPTION)), find(program, run.warnings()))
                .filter(Excuse::isRejection)
                .filter(excuse ->
                        run.equals(run.rolledBack()) || warning(program, run).isPresent())
                .findFirst();
    }

    private static Stream<Excuse> find(Step program, List<String> messages) {
        return Stream.of(values())
                .filter(excuse -> messages.stream().anyMatch(excuse.message.asPredicate()))
                .filter(excuse -> program.flattened().anyMatch(excuse::isAbout));
    }

    private boolean isRejection() {
        return this == ABORTED_BRANCH || this == GAP_LOCK || this == SHARED_ROLLBACK;
    }

    private boolean isAbout(Step step) {
        return switch (this) {
            case OWN_MANAGER -> step.hasAny(Manager.OWN_JPA, Manager.OWN_JDBC);
            case SECOND_COMMIT -> step.hasAny(Release.COMMIT, Release.AUTO_COMMIT);
            case CLOSED_WITHOUT_COMMIT -> step.hasAny(Release.NOTHING);
            case ENTITY_OUTSIDE_TRANSACTION -> step.is("rejectedChange");
            case GAP_LOCK ->
                !DatabaseServer.isPostgres()
                        && step.hasAny(
                                Ending.EXCEPTION,
                                Ending.ROLLBACK_ONLY,
                                Ending.FAILING_STATEMENT,
                                Release.ROLLBACK,
                                Release.NOTHING,
                                Sql.FAILING);
            case SHARED_ROLLBACK -> step.is("secondConnection") || OWN_MANAGER.isAbout(step);
            case ABORTED_BRANCH -> step.is("failingStatement") || step.hasAny(Sql.FAILING, Ending.FAILING_STATEMENT);
        };
    }
}
