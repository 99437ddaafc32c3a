package io.distlock.dubbo;

import io.distlock.dubbo.LedgerApplication.JdbcLedger;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.sql.PreparedStatement;
import org.apache.dubbo.rpc.RpcContext;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** A service method that runs the given steps, and then throws. */
public record FailingProvider(ApplicationContext context) implements DubboMappedExceptionsIT.Steps {

    private static final String NO_MATCH = "UPDATE entry SET id = 'sold' WHERE id = 'none'";

    @Override
    public String run(String steps, String id) {
        for (String step : steps.split(" ", -1)) {
            runStep(step, id);
        }
        throw new IllegalArgumentException("sold out");
    }

    private void runStep(String step, String id) {
        JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
        switch (step) {
            case "read" -> jdbc.queryForList("SELECT id FROM entry WHERE id = ?", id);
            case "lock" -> jdbc.queryForList("SELECT id FROM entry FOR UPDATE");
            case "write" -> jdbc.update("INSERT INTO entry VALUES (?)", id);
            case "no-match" -> jdbc.update(NO_MATCH);
            case "no-match-uncounted" -> jdbc.execute(NO_MATCH);
            case "no-match-returning" -> jdbc.queryForList(NO_MATCH + " RETURNING id");
            case "write-returning" -> jdbc.queryForList("INSERT INTO entry VALUES (?) RETURNING id", id);
            case "no-match-as-mybatis" ->
                jdbc.execute(NO_MATCH, (PreparedStatement update) -> update.execute() ? -1 : update.getUpdateCount());
            case "write-as-mybatis" ->
                jdbc.execute(
                        "INSERT INTO entry VALUES ('%s')".formatted(id),
                        (PreparedStatement insert) -> insert.execute() ? -1 : insert.getUpdateCount());
            case "lookup" -> context.getBean(JdbcLedger.class).countInAccount(id);
            case "undone" ->
                context.getBean(TransactionTemplate.class).executeWithoutResult(status -> run("write", id));
            case "call" -> context.getBean(JdbcLedger.class).writeInAccount(id);
            case "try" -> context.getBean(Reservations.class).reserve(id);
            case "async" -> RpcContext.startAsync();
            default -> {} // a step of the filter
        }
    }

    @TccParticipant("reservations")
    static class Reservations {

        @Try(compensating = true)
        public void reserve(String id) {}

        @Cancel
        public void release(String id) {}
    }
}
