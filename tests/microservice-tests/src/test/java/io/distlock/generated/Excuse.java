package io.distlock.generated;

import io.distlock.devservers.DatabaseServer;
import io.distlock.diagnostics.Problem;
import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.generated.Observation.Aspect;
import io.distlock.generated.Options.Ending;
import io.distlock.generated.Options.Manager;
import io.distlock.generated.Options.Release;
import io.distlock.generated.Options.Sql;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.transaction.annotation.Propagation;

/** A warning, rejection or documented limit that allows a difference in the steps that it is about. Any other message allows none. */
enum Excuse {
    OWN_MANAGER(JoinedProblem.UNOBSERVED_MANAGER),
    SECOND_COMMIT(JoinedProblem.SECOND_CONNECTION_COMMIT),
    SECOND_WRITE(JoinedProblem.SECOND_CONNECTION_WRITE),
    ENTITY_OUTSIDE_TRANSACTION(JoinedProblem.ENTITY_CHANGE_SURVIVES),
    OUTDATED_ENTITY(JoinedProblem.OUTDATED_ENTITY),
    /** After an undone write, all tables can count as written, without a message. This excuses only lost entities, which name no step. */
    UNDETERMINED_TABLES(""),
    ABORTED_BRANCH("current transaction is aborted|" + Pattern.quote(JoinedProblem.FAILED_STATEMENT.tag())),
    /** After a partial rollback of an insert, InnoDB keeps a gap lock that blocks other inserts. */
    GAP_LOCK(JoinedProblem.BLOCKED_BY_OWN_BRANCH),
    SHARED_ROLLBACK(JoinedProblem.SHARED_ROLLBACK);

    private final Pattern message;

    Excuse(Problem problem) {
        this(Pattern.quote(problem.tag()));
    }

    /** For the exceptions of Spring and of databases. */
    Excuse(String message) {
        this.message = Pattern.compile(message);
    }

    boolean isRejection() {
        return switch (this) {
            case ABORTED_BRANCH, GAP_LOCK, SHARED_ROLLBACK -> true;
            default -> false;
        };
    }

    /** A called service only logs why it votes no, so a rejection can be among the warnings. */
    boolean appliesTo(Mode mode, Observation run) {
        if (this == UNDETERMINED_TABLES) {
            return mode != Mode.UNANNOTATED && !run.get(Aspect.LOST_ENTITIES).isEmpty();
        }
        boolean hasRolledBack = run.hasFailed() || (this == SHARED_ROLLBACK && mode.rollsBack());
        return (hasRolledBack || !isRejection())
                && Stream.concat(run.get(Aspect.EXCEPTION).stream(), run.warnings().stream())
                        .anyMatch(message.asPredicate());
    }

    boolean isAbout(Place place) {
        Step step = place.step();
        return switch (this) {
            case OWN_MANAGER -> step.hasAny(Manager.OWN_JPA, Manager.OWN_JDBC);
            case SECOND_COMMIT -> step.hasAny(Release.COMMIT);
            case SECOND_WRITE -> step.hasAny(Release.AUTO_COMMIT);
            // Hibernate writes all columns, so the surviving change also overwrites what SQL has changed in that row.
            case ENTITY_OUTSIDE_TRANSACTION -> step.is("rejectedChange") || step.is("updateAccount");
            case OUTDATED_ENTITY -> step.is("updateAccount");
            case UNDETERMINED_TABLES ->
                step.hasAny(Release.NOTHING, Release.ROLLBACK)
                        || (step.hasAny(Propagation.NESTED, Manager.OWN_JDBC, Manager.OWN_JPA) && step.rollsBack());
            case ABORTED_BRANCH -> step.is("failingStatement") || step.hasAny(Sql.FAILING, Ending.FAILING_STATEMENT);
            case GAP_LOCK ->
                !DatabaseServer.isPostgres()
                        && (step.rollsBack() || step.hasAny(Release.ROLLBACK, Release.NOTHING, Sql.FAILING));
            case SHARED_ROLLBACK -> step.is("secondConnection") || OWN_MANAGER.isAbout(place);
        };
    }
}
