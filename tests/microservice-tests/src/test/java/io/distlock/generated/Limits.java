package io.distlock.generated;

import io.distlock.devservers.DatabaseServer;
import io.distlock.generated.Options.Client;
import io.distlock.generated.Options.Listener;
import io.distlock.generated.Options.Manager;
import io.distlock.generated.Options.View;
import java.util.List;
import org.springframework.transaction.annotation.Propagation;

/** Selects the programs that are correct alone, and avoid the limits that the manual states. Stateless. */
final class Limits {

    private Limits() {}

    static boolean allow(Step program) {
        return allow(program, new Position(List.of()));
    }

    static boolean allow(Step step, Position position) {
        return position.isCorrectAlone(step)
                && !isLimit(step, position)
                && step.body().stream().allMatch(inner -> allow(inner, position.enter(step)));
    }

    /** Differences that distlock does not report. */
    private static boolean isLimit(Step step, Position position) {
        // Independent work neither sees nor changes the rows of the branch.
        if ((step.usesEntity() || step.is("updateAccount", "updateCached", "readCached"))
                && position.suspensions() > 0) {
            return true;
        }
        // Alone, a scope without a transaction can return outdated results from its session's cache.
        if ((step.usesEntity() || (step.is("select") && step.hasAny(Client.MYBATIS)))
                && position.isIn("transaction")
                && !position.hasTransaction()) {
            return true;
        }
        // Work that a manager which is not a bean suspends still joins, so other independent work would wait for its
        // row.
        if (step.is("updateRow") && position.isSuspendedBy(Manager.OWN_JPA, Manager.OWN_JDBC)) {
            return true;
        }
        // Where it has no transaction to suspend, such a manager's NOT_SUPPORTED leaves no trace, and joins.
        if (step.hasAny(Propagation.NOT_SUPPORTED)
                && step.hasAny(Manager.OWN_JPA, Manager.OWN_JDBC)
                && !position.hasTransaction()) {
            return true;
        }
        // As in one enclosing transaction, such a manager's rollback does not clear an open-in-view session.
        if (step.rollsBack() && position.enter(step).isUnder(Manager.OWN_JPA) && !position.isUnder(View.NONE)) {
            return true;
        }
        // After-callbacks run later, when the route has been reset.
        if (step.hasAny(Listener.INSERTS_AFTER_COMMIT) && position.isIn("route")) {
            return true;
        }
        // A called service cannot detect auto-committed statements that bypass the DataSource bean.
        if (step.hasAny(Client.RAW_POOL) && !position.hasTransaction()) {
            return true;
        }
        // Behind a pooler, a connection is not a session.
        return DatabaseServer.isPooled() && (step.is("sessionSql", "withVariable") || step.hasAny(View.TENANT));
    }
}
