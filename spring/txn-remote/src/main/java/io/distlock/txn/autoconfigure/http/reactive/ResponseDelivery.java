package io.distlock.txn.autoconfigure.http.reactive;

import io.distlock.txn.Transaction;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Marks the thread that passes the result of a call to the application's operators. A request that they build is reported instead of
 * joined, because the same signal can also run the work of other subscribers, such as those of a cache.
 */
final class ResponseDelivery {

    private static final ThreadLocal<@Nullable Transaction> current = new ThreadLocal<>();

    private ResponseDelivery() {}

    /** Returns the same result, whose signal marks its thread until the subscriber returns. */
    static <T> Mono<T> marking(Mono<T> result, Transaction transaction) {
        return result.publishOn(Schedulers.fromExecutor(signal -> {
            Transaction outer = current.get();
            current.set(transaction);
            try {
                signal.run();
            } finally {
                if (outer == null) {
                    current.remove();
                } else {
                    current.set(outer);
                }
            }
        }));
    }

    /** The transaction of the call whose result this thread is delivering. */
    static Optional<Transaction> transaction() {
        return Optional.ofNullable(current.get());
    }
}
