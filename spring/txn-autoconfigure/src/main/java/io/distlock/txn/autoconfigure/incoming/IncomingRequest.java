package io.distlock.txn.autoconfigure.incoming;

import io.distlock.diagnostics.Printable;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The request of an incoming call.
 *
 * @param description its method and path, for the log
 * @param handler identifies the code that handles it, on every instance; supplies an empty name while that is unknown
 * @param writes all values of {@link io.distlock.txn.remote.RemoteHeaders#WRITES}
 */
public record IncomingRequest(String description, Supplier<String> handler, List<String> writes) {

    private static final int HANDLER_LENGTH_MAX = 200;

    /** Identifies the handler by the pattern of its mapping, so that path variables make no difference. */
    public static IncomingRequest http(
            String method, String path, Supplier<@Nullable Object> pattern, List<String> writes) {
        return new IncomingRequest(
                method + " " + path,
                () -> {
                    Object mapped = pattern.get();
                    return mapped == null ? "" : Printable.of(method + " " + mapped, HANDLER_LENGTH_MAX);
                },
                writes);
    }

    /** Describes a call by the full name of its remote method, which is empty if it is unknown. */
    public static IncomingRequest rpc(String method, List<String> writes) {
        return new IncomingRequest(
                method.isEmpty() ? "An RPC call" : method, () -> Printable.of(method, HANDLER_LENGTH_MAX), writes);
    }
}
