package io.distlock.documentation.participant;

import io.distlock.txn.BranchId;
import io.distlock.txn.HeuristicOutcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.HeuristicException;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.TransactionParticipant;
import io.distlock.txn.spi.Vote;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Charges customers as part of a distributed transaction. A charge stays in memory until prepare, which debits the account and records the
 * branch in one local transaction. Commit keeps the money, and rollback returns it. The rows of completed branches remain, so that late and
 * repeated calls have no effect. Thread-safe.
 *
 * <p>The {@code DataSource} must not join distributed transactions itself. It has these tables:
 *
 * <pre>{@code
 * account (customer, balance)
 * charge (txn, branch, state, customer, amount, created_at), with the primary key (txn, branch)
 * }</pre>
 */
final class ChargeParticipant implements TransactionParticipant {

    private final JdbcClient jdbc;
    private final TransactionTemplate local;
    private final Map<BranchId, Charge> unprepared = new ConcurrentHashMap<>();

    ChargeParticipant(DataSource dataSource) {
        this.jdbc = JdbcClient.create(dataSource);
        this.local = new TransactionTemplate(new JdbcTransactionManager(dataSource));
    }

    /** Adds a charge to the transaction, which rolls back if the customer's balance is too low. */
    void charge(Transaction transaction, String customer, long amount) {
        BranchId branch = transaction.enlist(name());
        add(branch, customer, amount);
        var unused = transaction.completion().whenComplete((outcome, failure) -> unprepared.remove(branch));
    }

    void add(BranchId branch, String customer, long amount) {
        unprepared.put(branch, new Charge(customer, amount));
    }

    @Override
    public String name() {
        return "charge";
    }

    @Override
    public Vote prepare(BranchId branch) {
        Charge charge = unprepared.remove(branch);
        if (charge != null) {
            debit(branch, charge);
        }
        return switch (status(branch)) {
            case PREPARED, COMMITTED -> Vote.PREPARED;
            case UNKNOWN, ROLLED_BACK -> Vote.ROLLBACK;
        };
    }

    @Override
    public void commit(BranchId branch) {
        if (!complete(branch, BranchStatus.COMMITTED)) {
            require(branch, BranchStatus.COMMITTED);
        }
    }

    @Override
    public void rollback(BranchId branch) {
        unprepared.remove(branch);
        try {
            // The row rejects a prepare that is still on its way.
            insert(branch, BranchStatus.ROLLED_BACK, new Charge("", 0));
        } catch (DuplicateKeyException known) {
            local.executeWithoutResult(transaction -> refund(branch));
            require(branch, BranchStatus.ROLLED_BACK);
        }
    }

    @Override
    public BranchStatus status(BranchId branch) {
        return jdbc.sql("SELECT state FROM charge WHERE txn = ? AND branch = ?")
                .params(key(branch))
                .query(String.class)
                .optional()
                .map(BranchStatus::valueOf)
                .orElse(BranchStatus.UNKNOWN);
    }

    @Override
    public List<InDoubtBranch> inDoubt(int limit) {
        return jdbc.sql(
                        """
                        SELECT txn, branch, created_at, CURRENT_TIMESTAMP AS listed_at
                        FROM charge WHERE state = 'PREPARED' ORDER BY created_at LIMIT ?
                        """)
                .param(limit)
                .query((row, number) -> new InDoubtBranch(
                        new BranchId(TransactionId.parse(row.getString("txn")), row.getString("branch"), name()),
                        Duration.between(
                                row.getTimestamp("created_at").toInstant(),
                                row.getTimestamp("listed_at").toInstant())))
                .list();
    }

    private void debit(BranchId branch, Charge charge) {
        try {
            local.executeWithoutResult(transaction -> {
                insert(branch, BranchStatus.PREPARED, charge);
                int debited = jdbc.sql("UPDATE account SET balance = balance - ? WHERE customer = ? AND balance >= ?")
                        .params(charge.amount(), charge.customer(), charge.amount())
                        .update();
                if (debited == 0) {
                    transaction.setRollbackOnly();
                }
            });
        } catch (DuplicateKeyException e) {
            // A rollback came first, and its row determines the vote.
        }
    }

    private void refund(BranchId branch) {
        if (complete(branch, BranchStatus.ROLLED_BACK)) {
            Charge charge = jdbc.sql("SELECT customer, amount FROM charge WHERE txn = ? AND branch = ?")
                    .params(key(branch))
                    .query((row, number) -> new Charge(row.getString("customer"), row.getLong("amount")))
                    .single();
            jdbc.sql("UPDATE account SET balance = balance + ? WHERE customer = ?")
                    .params(charge.amount(), charge.customer())
                    .update();
        }
    }

    private void insert(BranchId branch, BranchStatus state, Charge charge) {
        jdbc.sql("INSERT INTO charge VALUES (?, ?, ?, ?, ?, CURRENT_TIMESTAMP)")
                .params(key(branch))
                .params(state.name(), charge.customer(), charge.amount())
                .update();
    }

    /** Returns whether the branch was prepared, which is true for only one caller. */
    private boolean complete(BranchId branch, BranchStatus state) {
        int updated = jdbc.sql("UPDATE charge SET state = ? WHERE txn = ? AND branch = ? AND state = 'PREPARED'")
                .param(state.name())
                .params(key(branch))
                .update();
        return updated == 1;
    }

    private void require(BranchId branch, BranchStatus decided) {
        BranchStatus actual = status(branch);
        if (actual != decided) {
            throw new HeuristicException(
                    HeuristicOutcome.HAZARD, "Charge %s is %s instead of %s".formatted(branch, actual, decided));
        }
    }

    private static List<String> key(BranchId branch) {
        return List.of(branch.transaction().toString(), branch.branch());
    }

    private record Charge(String customer, long amount) {}
}
