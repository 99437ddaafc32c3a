package io.distlock.txn.transport;

import io.distlock.txn.remote.RemoteCalls;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * Connects an RPC transport to distributed transactions. A bean of this type exists if {@code distlock.txn.http.enabled} is true.
 *
 * <p>The transport moves opaque, signed ASCII strings: a <em>context</em> with the request, a <em>vote</em> with the response, and a list
 * of <em>writes</em> with both, by which a service detects a call that cannot see earlier writes of its transaction.
 * Phase-two commands use HTTP unless the transport also provides a {@link CommandSender}. Thread-safe.
 */
public interface ServiceBranches {

    /**
     * Opens a branch for an outgoing call. Call it on the application's thread, before sending the request.
     *
     * @param service name of the called service, as in {@code distlock.txn.http.services}
     * @param method name of the remote method, for messages
     * @param safe whether the call is known to change nothing, like an HTTP GET
     * @return empty if the request is to be sent without a context
     * @throws RuntimeException if the request must not be sent
     */
    Optional<OutgoingBranch> open(String service, String method, boolean safe);

    /**
     * Runs the handler of an incoming call in its transaction, on this thread, and then prepares or rolls back its work. The transport
     * must hold the response back until this method returns. Never throws.
     *
     * @param method the full name of the remote method, without arguments
     * @param contexts all context values of the request, at least one
     * @param writes all values of {@link OutgoingBranch#writes} in the request
     * @param handler returns false if it produced an error response, which rolls back any work that it did
     */
    Handled handle(String method, List<String> contexts, List<String> writes, Callable<Boolean> handler);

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
    record Handled(Optional<String> vote, Optional<Throwable> failure, Optional<String> writes) {}
}
