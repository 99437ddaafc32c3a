package io.distlock.benchmarks.txn;

import io.distlock.txn.Outcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator.Scope;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.engine.TransactionEngine;
import io.distlock.txn.spi.DecisionLog;
import io.distlock.txn.spi.LocalBranch;
import io.distlock.txn.xa.TransactionContext;
import io.distlock.txn.xa.XaTransaction;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** JTA without Spring, for transactions that begin and end on one thread. Thread-safe. */
final class EngineContext implements TransactionContext {

    private final TransactionEngine engine;
    private final DecisionLog log;
    private final Map<Transaction, Scope> scopes = new ConcurrentHashMap<>();

    EngineContext(TransactionEngine engine, DecisionLog log) {
        this.engine = engine;
        this.log = log;
    }

    @Override
    public Optional<Transaction> current() {
        return engine.current();
    }

    @Override
    public Transaction begin(TransactionOptions options) {
        Transaction transaction = engine.begin(options);
        scopes.put(transaction, engine.bind(transaction));
        return transaction;
    }

    @Override
    public Suspended suspend(Transaction transaction) {
        throw new UnsupportedOperationException("A transfer is never suspended");
    }

    @Override
    public Outcome end(XaTransaction transaction, boolean commit) {
        Transaction ended = transaction.transaction();
        try (Scope scope = scopes.remove(ended)) {
            if (commit) {
                transaction.beforeCompletion();
            }
            return commit ? ended.commit() : ended.rollback();
        } finally {
            transaction.ended();
        }
    }

    @Override
    public boolean tellsTheEndOf(Transaction transaction) {
        return true;
    }

    @Override
    public Optional<DecisionLog> log(Transaction transaction) {
        return Optional.of(log);
    }

    @Override
    public void enlist(Transaction transaction, LocalBranch branch) {
        engine.enlist(transaction, branch);
    }

    @Override
    public void later(Runnable task) {
        task.run();
    }
}
