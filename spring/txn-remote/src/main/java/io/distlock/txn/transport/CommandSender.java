package io.distlock.txn.transport;

import io.distlock.txn.remote.RemoteCalls;
import java.time.Duration;

/**
 * Sends commands, such as commit and rollback, over a transport other than HTTP. Beans of this type are used for services that have no
 * {@code url}. Implementations are thread-safe, take addresses from configuration or discovery only, and need not retry.
 */
public interface CommandSender {

    /** Whether this transport has an address for the service. */
    boolean reaches(String service);

    /**
     * Passes a command to {@link ServiceBranches#execute} on any instance of the service, and blocks for its result.
     *
     * @throws UnsupportedOperationException if the service responded that it has no endpoint for commands
     * @throws Exception if there was no response in time; the command may still be executed
     */
    RemoteCalls.Answer send(String service, RemoteCalls.Order command, Duration timeout) throws Exception;
}
