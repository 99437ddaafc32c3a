package io.distlock.txn.autoconfigure.observe;

import io.distlock.txn.BranchId;
import io.distlock.txn.Heuristic;
import io.distlock.txn.Transaction;
import io.distlock.txn.engine.TransactionListener;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;

/** Meters the events of one engine. Thread-safe. */
record MeteringTransactionListener(String log, MeterRegistry registry) implements TransactionListener {

    @Override
    public void heuristic(Transaction transaction, Heuristic heuristic) {
        count(transaction.options().name(), heuristic);
    }

    /** Only the coordinator knows the name of a transaction. */
    @Override
    public void heuristicFound(Heuristic heuristic) {
        count("unknown", heuristic);
    }

    private void count(String name, Heuristic heuristic) {
        Counter.builder("distlock.transaction.heuristic")
                .description("Branches with a heuristic outcome that contradicts the decision")
                .tag("name", name)
                .tag("log", log)
                .tag("participant", heuristic.branch().participant())
                .register(registry)
                .increment();
    }

    @Override
    public void recovered(BranchId branch, boolean committed) {
        Counter.builder("distlock.transaction.recovery")
                .description("Branches that recovery has finished")
                .tag("log", log)
                .tag("participant", branch.participant())
                .tag("outcome", committed ? "committed" : "rolled-back")
                .register(registry)
                .increment();
    }
}
