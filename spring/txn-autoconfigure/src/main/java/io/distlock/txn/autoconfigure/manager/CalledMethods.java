package io.distlock.txn.autoconfigure.manager;

import java.time.Duration;
import java.util.Optional;
import org.springframework.transaction.support.DefaultTransactionStatus;

/**
 * Observes the transactional methods that participate in an incoming call. The transaction managers report each of them. Confined to the
 * thread of the call.
 */
public interface CalledMethods {

    /** Those of this thread's call, unless it has no call or is already voting. */
    static Optional<CalledMethods> current() {
        return IncomingCall.current()
                .filter(call -> !ThreadTransaction.isEnding(call))
                .map(IncomingCall::methods);
    }

    /**
     * A method begins.
     *
     * @param apply applies further attributes, if the method would have begun a transaction when called alone
     */
    void enter(DefaultTransactionStatus status, String name, Optional<Duration> timeout, Runnable apply);

    /** A method has returned. */
    void commit(DefaultTransactionStatus status);

    /** A method has failed. */
    void rollback(DefaultTransactionStatus status);

    /** Whether a writing method has returned and none is running, so that its work would have committed in a call without a transaction. */
    boolean isAfterWrite();

    /** Reports a method that suspends the call {@linkplain #isAfterWrite after a write}. */
    void suspendedBy(String method);

    /** Reports a transaction that is independent of the call, and not read-only. */
    void independentBegun();

    /** Reports that such a transaction has committed. */
    void independentCommitted();
}
