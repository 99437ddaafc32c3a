package io.distlock.txn.autoconfigure;

import io.distlock.txn.BranchId;
import io.distlock.txn.Heuristic;
import io.distlock.txn.engine.TransactionListener;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Keeps the events of {@link StartupRecovery} until the application's listeners and meters exist. Thread-safe. */
final class DeferredRecoveryEvents implements TransactionListener {

    private final CompletableFuture<TransactionListener> target = new CompletableFuture<>();

    @Override
    public void recovered(BranchId branch, boolean committed) {
        var unused = target.thenAccept(listener -> listener.recovered(branch, committed));
    }

    @Override
    public void heuristicFound(Heuristic heuristic) {
        var unused = target.thenAccept(listener -> listener.heuristicFound(heuristic));
    }

    void deliverTo(TransactionListener listener, Executor executor) {
        var unused = target.completeAsync(() -> listener, executor);
    }
}
