package io.distlock.generated;

import java.util.concurrent.CompletableFuture;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A thread-local that belongs to the whole request, although a callback seems to clear it. Thread-safe. */
final class Tenant {

    private static final ThreadLocal<String> CURRENT = new InheritableThreadLocal<>();

    private Tenant() {}

    static void set() {
        CURRENT.set("acme");
    }

    static boolean isSet() {
        return CURRENT.get() != null;
    }

    static void clear() {
        CURRENT.remove();
    }

    static void mailAfterCommit(Mailer mailer) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                mailer.send().join();
            }
        });
    }

    static class Mailer {

        /** Clears the tenant of the executor's thread. */
        @Async
        public CompletableFuture<Boolean> send() {
            clear();
            return CompletableFuture.completedFuture(true);
        }
    }
}
