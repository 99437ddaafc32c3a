package io.distlock.txn.autoconfigure.idempotency;

/** Counts the calls of idempotent methods, without depending on Micrometer. Implementations are thread-safe. */
interface CallCounter {

    enum Result {
        EXECUTED,
        REPLAYED,
        REJECTED
    }

    void count(String name, Result result);
}
