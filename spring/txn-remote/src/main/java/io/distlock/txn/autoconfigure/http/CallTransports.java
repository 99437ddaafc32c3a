package io.distlock.txn.autoconfigure.http;

import io.distlock.diagnostics.catalog.CallProblem;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds the transports that send one client's calls within transactions. They have the client's settings, except that they follow no
 * redirects, which would forward the signed context, and that the properties of a target take precedence. Thread-safe.
 *
 * @param <T> a request factory or connector
 */
public final class CallTransports<T> {

    private static final int READ_TIMEOUT_FACTOR = 8;

    private final Supplier<TargetClients> clients;
    private final TransportSettings settings;
    private final Function<TransportSettings, T> builder;
    private final T original;
    private final Map<TransportSettings, T> built = new ConcurrentHashMap<>();

    /**
     * The original transport of the client sends the calls if the builder rejects their settings.
     *
     * @param builder must disable redirects
     */
    public CallTransports(
            Supplier<TargetClients> clients,
            TransportSettings settings,
            Function<TransportSettings, T> builder,
            T original) {
        this.clients = clients;
        this.settings = settings;
        this.builder = builder;
        this.original = original;
    }

    public T of(HttpTarget target) {
        return of(target, null);
    }

    /**
     * Returns a transport for blocking reads, which only a read timeout ends after their call is abandoned. If there is none, it gets the
     * first of 1, 8, 64 or more minutes that outlasts the call, so that few transports serve all calls.
     */
    public T blocking(BranchCall call) {
        Duration timeout = call.timeout();
        Duration readTimeout = Duration.ofMinutes(1);
        while (readTimeout.compareTo(timeout) < 0) {
            readTimeout = readTimeout.multipliedBy(READ_TIMEOUT_FACTOR);
        }
        return of(call.target(), readTimeout);
    }

    private T of(HttpTarget target, @Nullable Duration defaultReadTimeout) {
        TransportSettings overrides = new TransportSettings(
                target.configuredConnectTimeout(),
                target.readTimeout(),
                clients.get()
                        .sslBundle(target)
                        .or(() -> clients.get().renewed(settings.sslBundle()))
                        .orElse(null));
        TransportSettings fallbacks = new TransportSettings(target.connectTimeout(), defaultReadTimeout, null);
        return built.computeIfAbsent(overrides.orElse(settings).orElse(fallbacks), this::build);
    }

    /** The transports that were built for calls, which their owner releases. */
    public Collection<T> built() {
        return built.values().stream()
                .filter(transport -> !transport.equals(original))
                .toList();
    }

    private T build(TransportSettings ofCalls) {
        try {
            return builder.apply(ofCalls);
        } catch (IllegalStateException | IllegalArgumentException e) {
            clients.get().problems().report(CallProblem.SETTINGS_REJECTED, String.valueOf(e.getMessage()));
            return original;
        }
    }
}
