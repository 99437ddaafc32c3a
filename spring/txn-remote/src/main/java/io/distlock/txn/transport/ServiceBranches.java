package io.distlock.txn.transport;

import io.distlock.txn.remote.RemoteCalls;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * Connects an RPC transport to distributed transactions. A bean of this type exists if {@code distlock.txn.http.enabled} is true.
 *
 * <p>The transport moves two opaque, signed ASCII strings: a <em>context</em> with the request and a <em>vote</em> with the response.
 * Phase-two commands use HTTP unless the transport also provides a {@link CommandSender}. Thread-safe.
 */
public interface ServiceBranches {

    /**
     * Opens a branch for an outgoing call. Call it on the application's thread, before sending the request.
     *
     * @param service name of the called service, as in {@code distlock.txn.http.services}
     * @param safe whether the call is known to change nothing, like an HTTP GET
     * @return empty if the request is to be sent without a context
     * @throws RuntimeException if the request must not be sent
     */
    Optional<OutgoingBranch> open(String service, boolean safe);

    /** As {@link #open(String, boolean)}, with the name of the remote method for messages. */
    default Optional<OutgoingBranch> open(String service, String method, boolean safe) {
        return open(service, safe);
    }

    /**
     * Runs the handler of an incoming call in its transaction, on this thread, and then prepares or rolls back its work. The transport
     * must hold the response back until this method returns. Never throws.
     *
     * @param contexts all context values of the request, at least one
     * @param handler returns false if it produced an error response, which rolls back any work that it did
     */
    Handled handle(List<String> contexts, Callable<Boolean> handler);

    /**
     * As {@link #handle(List, Callable)}, and detects a call that cannot see earlier writes of its transaction.
     *
     * @param method the full name of the remote method, without arguments
     * @param writes all values of {@link OutgoingBranch#writes} in the request
     */
    default Handled handle(String method, List<String> contexts, List<String> writes, Callable<Boolean> handler) {
        return handle(contexts, handler);
    }

    /**
     * Executes a command from another service's {@link CommandSender}. Blocks; idempotent. The command's signature authenticates it.
     *
     * @throws IllegalStateException if this service is shutting down
     */
    RemoteCalls.Answer execute(RemoteCalls.Order command);

    /**
     * The result of an incoming call.
     *
     * @param vote to be sent with the response, also with an error; empty if the call was rejected and the handler did not run
     * @param failure why the call was rejected, or what the handler threw
     * @param writes to be sent with the response, alongside the vote
     */
    record Handled(Optional<String> vote, Optional<Throwable> failure, Optional<String> writes) {

        /** A result without writes. */
        public Handled(Optional<String> vote, Optional<Throwable> failure) {
            this(vote, failure, Optional.empty());
        }
    }
}
