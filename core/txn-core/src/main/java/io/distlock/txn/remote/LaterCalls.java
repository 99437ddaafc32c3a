package io.distlock.txn.remote;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Recognizes the calls of transactions that may already hold rows in this service. A server must not queue them behind first calls, which
 * may be waiting for these rows. Only the signed header decides, because another instance can have served the earlier call. Thread-safe.
 */
public final class LaterCalls {

    /** The first branch at every level. A call that only read leaves its number to the next one. */
    private static final Pattern FIRST_BRANCH = Pattern.compile("1(\\.[0-9]+\\.1)*");

    private final ContextVerifier contexts;

    public LaterCalls(RemoteRuntime runtime, RemoteOptions options) {
        this.contexts = new ContextVerifier(runtime, options);
    }

    /**
     * Returns whether a request is a valid later call to this service. Does not block, and does not count as the delivery of the call.
     *
     * @param headers all values of the header {@link RemoteHeaders#CONTEXT}
     */
    public boolean include(List<String> headers) {
        return contexts.inspect(headers) instanceof Verified.Accepted<CallContext> accepted
                && !accepted.value().isFirst()
                && !FIRST_BRANCH.matcher(accepted.value().branch()).matches();
    }
}
