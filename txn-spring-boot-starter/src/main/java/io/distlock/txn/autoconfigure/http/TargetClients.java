package io.distlock.txn.autoconfigure.http;

import io.distlock.spring.settings.StrictMode;
import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import javax.net.ssl.SSLParameters;
import org.apache.commons.logging.Log;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/**
 * Holds the connections for phase-two commands and log queries, which follow no redirects, and what the application's clients
 * share to send calls. Thread-safe.
 */
public final class TargetClients implements AutoCloseable {

    private final Supplier<@Nullable SslBundles> bundles;
    private final @Nullable String bundleOfClients;
    private final StrictMode warnings = new StrictMode(false);
    private final Map<String, BlockingClient> blockingClients = new ConcurrentHashMap<>();
    private final Map<String, BlockingClient> proxiedClients = new ConcurrentHashMap<>();
    private final ExecutorService waiters = Executors.newCachedThreadPool(daemons()); // one for each open call
    private final ThreadLocal<@Nullable BranchCall> current = new ThreadLocal<>();

    TargetClients(Supplier<@Nullable SslBundles> bundles) {
        this(bundles, null);
    }

    /** @param bundleOfClients name of the one that all HTTP clients of the application use, if there is one */
    TargetClients(Supplier<@Nullable SslBundles> bundles, @Nullable String bundleOfClients) {
        this.bundles = bundles;
        this.bundleOfClients = bundleOfClients;
    }

    /** Returns a client that starts no thread for each asynchronous response. */
    public HttpClient pooled(HttpClient client) {
        return ForkJoinPool.getCommonPoolParallelism() > 1 ? client : new PooledAsyncClient(client, waiters);
    }

    /** Threads that wait for the responses to calls. */
    public Executor waiters() {
        return waiters;
    }

    /** Connections to a service, for threads that wait for the response. */
    public BlockingClient blocking(HttpTarget target) {
        return blockingClients.computeIfAbsent(target.name(), name -> new BlockingClient(builder(target)));
    }

    /** Connections through the JVM's default proxy, if it applies to the address. */
    Optional<BlockingClient> proxied(HttpTarget target, URI address) {
        ProxySelector selector = ProxySelector.getDefault();
        if (selector == null || selector.select(address).stream().noneMatch(proxy -> proxy.type() == Proxy.Type.HTTP)) {
            return Optional.empty();
        }
        return Optional.of(proxiedClients.computeIfAbsent(
                target.name(), name -> new BlockingClient(builder(target).proxy(selector))));
    }

    /** The call that this thread is about to send; null if what it sends belongs to no transaction. */
    public @Nullable BranchCall current() {
        return current.get();
    }

    /** Says that this thread is about to send a call. */
    public Sending sending(BranchCall call) {
        BranchCall outer = current.get();
        current.set(call);
        return () -> {
            if (outer == null) {
                current.remove();
            } else {
                current.set(outer);
            }
        };
    }

    /** Until it is closed, on the same thread. */
    public interface Sending extends AutoCloseable {

        @Override
        void close();
    }

    /** Lets them go; where this Java can, it ends their threads at once. */
    @Override
    public void close() throws Exception {
        waiters.shutdownNow();
        for (BlockingClient client : blockingClients.values()) {
            client.close();
        }
        blockingClients.clear();
        for (BlockingClient client : proxiedClients.values()) {
            client.close();
        }
        proxiedClients.clear();
    }

    private static ThreadFactory daemons() {
        CustomizableThreadFactory factory = new CustomizableThreadFactory("distlock-txn-response-");
        factory.setDaemon(true);
        return factory;
    }

    private HttpClient.Builder builder(HttpTarget target) {
        HttpClient.Builder builder = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NEVER)
                .proxy(HttpClient.Builder.NO_PROXY)
                .connectTimeout(target.connectTimeout());
        sslBundle(target)
                .or(() -> Optional.ofNullable(bundleOfClients)
                        .map(bundle -> sslBundles(target, bundle).getBundle(bundle)))
                .ifPresent(bundle -> builder.sslContext(bundle.createSslContext())
                        .sslParameters(new SSLParameters(
                                bundle.getOptions().getCiphers(),
                                bundle.getOptions().getEnabledProtocols())));
        return builder;
    }

    /** Fails the start if a service names connections that nobody has described. */
    void requireSslBundle(HttpTarget target) {
        var unused = sslBundle(target);
    }

    /** The bundle that the target's own property names. */
    Optional<SslBundle> sslBundle(HttpTarget target) {
        return target.sslBundle().map(bundle -> {
            try {
                return sslBundles(target, bundle).getBundle(bundle);
            } catch (NoSuchSslBundleException e) {
                throw noBundle(target, bundle);
            }
        });
    }

    void warnOnce(Log logger, String problem, String remedy) {
        warnings.report(logger, problem, remedy);
    }

    private SslBundles sslBundles(HttpTarget target, String bundle) {
        SslBundles present = bundles.get();
        if (present == null) {
            throw noBundle(target, bundle);
        }
        return present;
    }

    private static TransactionConfigurationException noBundle(HttpTarget target, String bundle) {
        return new TransactionConfigurationException(
                "distlock.txn.http.targets.%s.ssl-bundle is '%s', and there is no such SSL bundle"
                        .formatted(target.name(), bundle),
                "Define it under spring.ssl.bundle, or correct the name.");
    }
}
