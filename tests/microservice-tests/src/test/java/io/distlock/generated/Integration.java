package io.distlock.generated;

import io.distlock.devservers.DatabaseServer;
import io.distlock.generated.Options.Client;
import io.distlock.generated.Options.Item;
import io.distlock.generated.Options.Listener;
import io.distlock.generated.Options.Manager;
import io.distlock.generated.Options.Phase;
import io.distlock.generated.Options.Update;
import io.distlock.generated.Options.View;
import java.util.List;
import org.springframework.transaction.annotation.Propagation;

/** How the database joins a distributed transaction. Each way has its own programs, which avoid the limits that its manual states. */
enum Integration {
    JOINED,
    LOCAL;

    List<Mode> modes() {
        return this == LOCAL
                ? List.of(Mode.LOCAL_COMMIT, Mode.LOCAL_ROLLBACK)
                : List.of(
                        Mode.UNANNOTATED,
                        Mode.INITIATOR_COMMIT,
                        Mode.INITIATOR_ROLLBACK,
                        Mode.CALL_COMMIT,
                        Mode.CALL_ROLLBACK);
    }

    boolean allows(Step program) {
        return allows(program, new Position(List.of()));
    }

    boolean allows(Step step, Position position) {
        return position.isCorrectAlone(step)
                && !isCommonLimit(step, position)
                && !(this == LOCAL && isLocalLimit(step, position))
                && step.body().stream().allMatch(inner -> allows(inner, position.enter(step)));
    }

    /** Differences that distlock does not report. */
    private static boolean isCommonLimit(Step step, Position position) {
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

    private static boolean isLocalLimit(Step step, Position position) {
        // Only one database can participate, on one connection.
        if (step.is("route", "secondConnection") || step.hasAny(Manager.POOL, View.TENANT)) {
            return true;
        }
        // A suspension by a manager that is not a bean leaves no trace.
        if (step.hasAny(Manager.OWN_JPA, Manager.OWN_JDBC) && step.hasAny(Propagation.NOT_SUPPORTED)) {
            return true;
        }
        // Nor does its own transaction or savepoint, so a rollback there has the effect that it has in one enclosing
        // method.
        if (step.rollsBack()
                && position.enter(step).blocks().stream()
                        .anyMatch(block -> block.hasAny(Manager.OWN_JPA, Manager.OWN_JDBC)
                                && block.hasAny(Propagation.NESTED, Propagation.REQUIRES_NEW))) {
            return true;
        }
        // Callbacks wait for the end of the transaction. In the enclosed model, another manager would run them at its
        // own commit.
        if (step.hasAny(Listener.INSERTS_BEFORE_COMMIT, Listener.PERSISTS_BEFORE_COMMIT, Phase.BEFORE_COMMIT)
                && position.isUnder(Manager.JDBC, Manager.OWN_JPA, Manager.OWN_JDBC)) {
            return true;
        }
        // After a JPA method, the JPA manager runs the independent transactions of a JDBC manager.
        if (step.hasAny(Propagation.NESTED, Manager.OWN_JDBC) && position.isSuspendedBy(Manager.JDBC)) {
            return true;
        }
        // It would abort the enclosing transaction, whose results are the model for deferred callbacks.
        if (step.is("failingStatement")) {
            return true;
        }
        // Its SQL commits at once, with a warning, while the cache discards the put at a rollback.
        if (step.hasAny(Item.TRANSACTION_AWARE)
                && step.hasAny(Update.PUT, Update.CACHING)
                && !position.hasTransaction()) {
            return true;
        }
        // JPA is rejected outside a local transaction.
        if (step.usesEntity() && !position.hasTransaction()) {
            return true;
        }
        // SQL does not update loaded entities, and only the method of a JDBC manager warns of that.
        if (step.is("updateAccount") && !position.isUnder(Manager.JDBC)) {
            return true;
        }
        // MyBatis has one session cache, as inside one enclosing transaction. There, a second manager would get its
        // own.
        if (step.hasAny(Client.MYBATIS)
                && (position.isUnder(Manager.OWN_JDBC, Manager.OWN_JPA)
                        || (step.is("select") && position.isUnder(Manager.JDBC)))) {
            return true;
        }
        // A JPA method cannot follow, and Spring does not release an open-in-view session's connection when it fails to
        // begin.
        if (step.hasAny(Manager.JDBC) && position.blocks().stream().anyMatch(block -> block.hasAny(View.OPEN))) {
            return true;
        }
        // As inside one enclosing transaction, these fail to begin. That of an earlier JPA method has no savepoints.
        return step.hasAny(Propagation.NEVER)
                || (step.hasAny(Propagation.NESTED)
                        && (step.hasAny(Manager.JPA, Manager.OWN_JPA)
                                || (step.hasAny(Manager.JDBC) && !position.hasTransaction())));
    }
}
