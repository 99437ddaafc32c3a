package io.distlock.generated;

import io.distlock.generated.Options.Client;
import io.distlock.generated.Options.Database;
import io.distlock.generated.Options.Ending;
import io.distlock.generated.Options.Ids;
import io.distlock.generated.Options.Item;
import io.distlock.generated.Options.Listener;
import io.distlock.generated.Options.Manager;
import io.distlock.generated.Options.Sql;
import io.distlock.generated.Options.Update;
import io.distlock.generated.Options.View;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.transaction.annotation.Propagation;

/**
 * The surroundings of a step, which decide whether it is correct without distlock.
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

    boolean isCorrectAlone(Step step) {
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
            case "updateRow" -> mayWrite() && suspensions() < 2;
            case "failingStatement" -> !hasTransaction();
            case "withVariable" -> hasTransaction() && !isIn("withVariable") && !isUnder(View.TENANT);
            case "route" -> !isIn("transaction") && isUnder(View.NONE) && !step.hasAny(Database.MANUAL);
            case "persist" -> mayPersist && (!isIn("route") || step.hasAny(Ids.ASSIGNED, Ids.UUID));
            case "nextNumbers" -> mayWrite() && !isIn("route");
            case "findAccount" -> mayUseJpa;
            case "changeAccount" -> mayPersist;
            case "updateAccount" -> mayWrite() && !step.hasAny(Client.RAW_POOL);
            // The second-level cache does not distinguish routes.
            case "findProduct" -> mayUseJpa && !isIn("route");
            case "changeProduct" -> mayPersist && !isIn("route");
            case "rejectedChange", "readConcurrently", "readBeforeOutcome" -> !isIn("transaction");
            case "updateCached" -> mayWrite() && mayUseJpa && !isIn("route") && !losesPut(step);
            case "readCached" -> !isIn("route");
            // A transaction-aware cache would discard the attempt with a rollback.
            case "countAttempt" -> !step.hasAny(Item.TRANSACTION_AWARE);
            case "publish", "queue", "register", "mailAfterCommit" ->
                step.hasAny(Listener.PERSISTS_BEFORE_COMMIT) ? mayPersist : hasTransaction() && mayWrite();
            default -> true;
        };
    }

    /** Spring discards the put when a scope without a transaction fails, although the write stays. An empty cache would hide that. */
    private boolean losesPut(Step step) {
        return step.hasAny(Item.TRANSACTION_AWARE)
                && step.hasAny(Update.PUT, Update.PUT_TRANSACTIONAL)
                && !hasTransaction()
                && blocks.stream().anyMatch(Step::rollsBack);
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

    boolean hasTransaction() {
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

    long suspensions() {
        return blocks.stream().filter(Position::suspends).count();
    }

    boolean isSuspendedBy(Object... managers) {
        return blocks.stream().anyMatch(block -> suspends(block) && block.hasAny(managers));
    }

    boolean isIn(String operation) {
        return blocks.stream().anyMatch(block -> block.is(operation));
    }

    boolean isUnder(Object... arguments) {
        return blocks.stream().anyMatch(block -> block.hasAny(arguments));
    }

    private static boolean suspends(Step step) {
        return step.hasAny(Propagation.REQUIRES_NEW, Propagation.NOT_SUPPORTED);
    }
}
