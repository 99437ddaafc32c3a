package io.distlock.txn.transport;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A call to another service that is a branch of a transaction. Report its end before the application sees the result, below any decoder
 * or fallback; only the first report counts. A transaction with an unreported call rolls back. Thread-safe.
 */
public interface OutgoingBranch {

    /** The value to send with the request. A retry may send it again: at most one delivery commits. */
    String context();

    /** A second value to send with the request, by which the service detects a call that cannot see earlier writes. */
    Optional<String> writes();

    /** How long to wait for the response; never longer than the transaction has left. */
    Duration timeout();

    /**
     * Reports a response.
     *
     * @param successful false for an error response
     * @param status the status in the transport's terms, for messages
     * @param votes all vote values of the response; the branch fails unless there is exactly one, with a valid signature
     * @param writes all values of {@link ServiceBranches.Handled#writes} in the response
     */
    void responded(boolean successful, String status, List<String> votes, List<String> writes);

    /** Reports that there is no response. The branch rolls back, even if the service processed the request. */
    void failed(Throwable cause);
}
