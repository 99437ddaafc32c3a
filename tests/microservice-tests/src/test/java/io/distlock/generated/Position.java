package io.distlock.generated;

import io.distlock.devservers.DatabaseServer;
import io.distlock.generated.Options.Client;
import io.distlock.generated.Options.Database;
import io.distlock.generated.Options.Ending;
import io.distlock.generated.Options.Ids;
import io.distlock.generated.Options.Listener;
import io.distlock.generated.Options.Manager;
import io.distlock.generated.Options.Sql;
import io.distlock.generated.Options.View;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.transaction.annotation.Propagation;

/**
 * Decides which steps may appear at a position of a program.
 *
 * @param blocks the enclosing steps, innermost first
 */
record Position(List<Step> blocks) {

    Position enter(Step block) {
        return new Position(Stream.concat(Stream.of(block), blocks.stream()).toList());
    }

    int depth() {
        return blocks.size();
    }

    boolean allows(Step step) {
        return isCorrectAlone(step)
                && !isDocumentedLimit(step)
                && step.body().stream().allMatch(enter(step)::allows);
    }

    private boolean isCorrectAlone(Step step) {
        if (step.hasAny(Client.RAW_POOL)
                ? isIn("transaction") && !isUnder(Manager.POOL)
                : isUnder(Manager.POOL) && !step.is("transaction")) {
            return false;
        }
        boolean mayPersist = hasTransaction() && mayWrite() && isUnder(Manager.JPA, Manager.OWN_JPA);
        boolean mayUseJpa = !isUnder(Manager.JDBC, Manager.OWN_JDBC);
        return switch (step.name()) {
            case "transaction" -> mayBegin(step);
            case "insert", "sessionSql" -> mayWrite() && !(step.hasAny(Sql.FAILING) && hasTransaction());
            // A second independent transaction would wait for the row lock of the first.
            case "increment" -> mayWrite() && suspensions() < 2;
            case "failingStatement" -> !hasTransaction();
            case "withVariable" -> hasTransaction() && !isIn("withVariable") && !isUnder(View.TENANT);
            case "route" -> !isIn("transaction") && isUnder(View.NONE) && !step.hasAny(Database.MANUAL);
            case "persist" -> mayPersist && (!isIn("route") || step.hasAny(Ids.ASSIGNED, Ids.UUID));
            case "nextNumbers" -> mayWrite() && !isIn("route");
            case "findAccount" -> mayUseJpa;
            case "changeAccount" -> mayPersist;
            case "rejectedChange", "readConcurrently", "readBeforeOutcome" -> !isIn("transaction");
            case "updateCached" -> mayWrite() && mayUseJpa && !isIn("route");
            case "readCached" -> !isIn("route");
            case "publish", "queue" ->
                step.hasAny(Listener.PERSISTS_BEFORE_COMMIT) ? mayPersist : hasTransaction() && mayWrite();
            default -> true;
        };
    }

    /** Differences that the manual states, and that distlock does not report. */
    private boolean isDocumentedLimit(Step step) {
        // Independent work neither sees nor changes the rows of the branch.
        if (step.is("findAccount", "changeAccount", "updateCached", "readCached") && suspensions() > 0) {
            return true;
        }
        // Alone, a scope without a transaction can return outdated results from its session's cache.
        if ((step.is("findAccount") || (step.is("count") && step.hasAny(Client.MYBATIS)))
                && isIn("transaction")
                && !hasTransaction()) {
            return true;
        }
        // After-callbacks run later, when the route has been reset.
        if (step.hasAny(Listener.INSERTS_AFTER_COMMIT) && isIn("route")) {
            return true;
        }

        // A called service cannot detect auto-committed statements that bypass the DataSource bean.
        if (step.hasAny(Client.RAW_POOL) && !hasTransaction()) {
            return true;
        }
        // Behind a pooler, a connection is not a session.
        return DatabaseServer.isPooled() && (step.is("sessionSql", "withVariable") || step.hasAny(View.TENANT));
    }

    private boolean mayBegin(Step step) {
        boolean isJpa = step.hasAny(Manager.JPA, Manager.OWN_JPA);
        if (isIn("transaction")
                && (isJpa != isUnder(Manager.JPA, Manager.OWN_JPA)
                        || step.hasAny(Manager.POOL) != isUnder(Manager.POOL))) {
            return false;
        }
        // On PostgreSQL, a failed statement aborts the enclosing transaction too.
        if (step.hasAny(Ending.FAILING_STATEMENT)
                && hasTransaction()
                && !suspends(step)
                && !step.hasAny(Propagation.NESTED)) {
            return false;
        }
        return hasTransaction()
                ? !step.hasAny(Propagation.NEVER) && !(step.hasAny(Propagation.NESTED) && (isJpa || !mayWrite()))
                : !step.hasAny(Propagation.MANDATORY);
    }

    private boolean hasTransaction() {
        return sinceSuspension()
                .anyMatch(block -> block.hasAny(Propagation.REQUIRED, Propagation.REQUIRES_NEW, Propagation.NESTED));
    }

    private boolean mayWrite() {
        return sinceSuspension().noneMatch(block -> block.hasAny(Ending.READ_ONLY));
    }

    private Stream<Step> sinceSuspension() {
        return blocks.stream()
                .limit(blocks.stream().takeWhile(block -> !suspends(block)).count() + 1);
    }

    private long suspensions() {
        return blocks.stream().filter(Position::suspends).count();
    }

    private boolean isIn(String operation) {
        return blocks.stream().anyMatch(block -> block.is(operation));
    }

    private boolean isUnder(Object... arguments) {
        return blocks.stream().anyMatch(block -> block.hasAny(arguments));
    }

    private static boolean suspends(Step step) {
        return step.hasAny(Propagation.REQUIRES_NEW, Propagation.NOT_SUPPORTED);
    }
}
