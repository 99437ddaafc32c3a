package io.distlock.benchmarks.faults;

import io.distlock.devservers.Await;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import java.net.http.HttpResponse;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Suspends an order at a fixed point: it holds the lock, the stock service has prepared its branch, and the vote has reached the balancer.
 * Thread-safe, for one suspension at a time.
 */
final class Breakpoint {

    private final DatabaseServer database;
    private volatile Consumer<Set<Integer>> onVote = ports -> {};

    Breakpoint(DatabaseServer database) {
        this.database = database;
    }

    /** Runs an action on the calling thread, while the next order that uses the instance on this port is suspended. */
    void suspendOrderOn(int port, Runnable action) {
        CompletableFuture<Boolean> suspended = new CompletableFuture<>();
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        onVote = ports -> {
            if (ports.contains(port) && suspended.complete(true)) {
                resumed.join();
            }
        };
        try {
            Await.until("an order uses the instance on port " + port, TestTimeout.LIMIT, suspended::isDone);
            if (database.preparedTransactions() == 0) {
                throw new IllegalStateException("The suspended order has no prepared branch");
            }
            action.run();
        } finally {
            resumed.complete(true);
        }
    }

    /** Receives each response of the stock service, and blocks while its order is suspended. */
    void intercept(HttpResponse<?> response) {
        if (response.statusCode() == 200) {
            response.request()
                    .headers()
                    .firstValue(ServiceMain.CALLER_PORT)
                    .ifPresent(caller -> onVote.accept(
                            Set.of(Integer.parseInt(caller), response.uri().getPort())));
        }
    }
}
