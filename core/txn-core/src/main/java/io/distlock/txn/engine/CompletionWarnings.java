package io.distlock.txn.engine;

import java.util.function.LongSupplier;

/**
 * The limits that the transactions of one engine share for their warnings about phase two. Thread-safe.
 *
 * @param retries a branch keeps failing
 * @param returns a caller returns before all branches have acknowledged
 */
record CompletionWarnings(WarningLimit retries, WarningLimit returns) {

    CompletionWarnings(LongSupplier nanoTime) {
        this(new WarningLimit(nanoTime), new WarningLimit(nanoTime));
    }
}
