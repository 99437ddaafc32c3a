package io.distlock.txn.autoconfigure.http;

import io.distlock.concurrent.DaemonThreads;
import io.distlock.diagnostics.Problems;
import io.distlock.spring.ReloadingSslBundle;
import io.distlock.txn.TransactionCoordinator.Scope;
import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Supplier;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/**
 * Holds the connections for phase-two commands and log queries, which follow no redirects, and what the application's clients
 * share to send calls. Thread-safe.
 */
public final class TargetClients implements AutoCloseable {

    private final Supplier<@Nullable SslBundles> bundles;
    private final @Nullable String bundleOfClients;
    private final Optional<ReloadingSslBundle> sharedBundle;
    private final Problems problems;
    private final Map<Settings, Connections> blockingClients = new ConcurrentHashMap<>();
    private final Map<Settings, Connections> proxiedClients = new ConcurrentHashMap<>();
    private final ExecutorService waiters =
            Executors.newCachedThreadPool(DaemonThreads.numbered("distlock-txn-response-")); // one for each open call
    private final ThreadLocal<@Nullable BranchCall> current = new ThreadLocal<>();

    /** @param bundleOfClients name of the one that all HTTP clients of the application use, if there is one */
    TargetClients(Supplier<@Nullable SslBundles> bundles, @Nullable String bundleOfClients, Problems problems) {
        this.problems = problems;
        this.bundles = bundles;
        this.bundleOfClients = bundleOfClients;
        this.sharedBundle =
                Optional.ofNullable(bundleOfClients).flatMap(name -> ReloadingSslBundle.find(bundles.get(), name));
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
        return client(blockingClients, target, HttpClient.Builder.NO_PROXY);
    }

    /** Connections through the JVM's default proxy, if it applies to the address. */
    Optional<BlockingClient> proxied(HttpTarget target, URI address) {
        ProxySelector selector = ProxySelector.getDefault();
        if (selector == null || selector.select(address).stream().noneMatch(proxy -> proxy.type() == Proxy.Type.HTTP)) {
            return Optional.empty();
        }
        return Optional.of(client(proxiedClients, target, selector));
    }

    /** The call that this thread is about to send; null if what it sends belongs to no transaction. */
    public @Nullable BranchCall current() {
        return current.get();
    }

    /** Marks the call that this thread is about to send, until the same thread closes the scope. */
    public Scope sending(BranchCall call) {
        BranchCall outer = current.get();
        current.set(call);
        return outer == null ? current::remove : () -> current.set(outer);
    }

    /** Lets them go; where this Java can, it ends their threads at once. */
    @Override
    public void close() throws Exception {
        waiters.shutdownNow();
        for (Connections connections : blockingClients.values()) {
            connections.client().close();
        }
        blockingClients.clear();
        for (Connections connections : proxiedClients.values()) {
            connections.client().close();
        }
        proxiedClients.clear();
    }

    /**
     * Replaces a client whose bundle or proxy is outdated. Closing it could fail a command that is about to use it. Instead, the JDK ends
     * its thread and connections once it is unreachable and its requests have completed.
     */
    private BlockingClient client(Map<Settings, Connections> clients, HttpTarget target, ProxySelector proxy) {
        Settings settings = new Settings(target.connectTimeout(), target.sslBundle());
        Connections known = clients.get(settings);
        if (known != null && known.match(bundleOfCommands(target), proxy)) {
            return known.client();
        }
        return clients.compute(settings, (key, former) -> {
                    Optional<SslBundle> bundle = bundleOfCommands(target);
                    return former != null && former.match(bundle, proxy)
                            ? former
                            : new Connections(bundle, proxy, new BlockingClient(builder(target, bundle, proxy)));
                })
                .client();
    }

    private Optional<SslBundle> bundleOfCommands(HttpTarget target) {
        return sslBundle(target).or(() -> Optional.ofNullable(bundleOfClients)
                .map(bundle -> sslBundles(target, bundle).getBundle(bundle)));
    }

    private static HttpClient.Builder builder(HttpTarget target, Optional<SslBundle> sslBundle, ProxySelector proxy) {
        HttpClient.Builder builder = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NEVER)
                .proxy(proxy)
                .connectTimeout(target.connectTimeout());
        sslBundle.ifPresent(bundle -> builder.sslContext(bundle.createSslContext())
                .sslParameters(new SSLParameters(
                        bundle.getOptions().getCiphers(), bundle.getOptions().getEnabledProtocols())));
        return builder;
    }

    /** The current version of a client's bundle if that is the one of all clients, so that calls follow it as commands do. */
    Optional<SslBundle> renewed(@Nullable SslBundle ofClient) {
        return sharedBundle.filter(shared -> shared.initial().equals(ofClient)).map(ReloadingSslBundle::current);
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

    Problems problems() {
        return problems;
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

    /** Services with equal settings share a client, because each client has a thread. */
    private record Settings(Duration connectTimeout, Optional<String> sslBundle) {}

    private record Connections(Optional<SslBundle> bundle, ProxySelector proxy, BlockingClient client) {

        boolean match(Optional<SslBundle> currentBundle, ProxySelector currentProxy) {
            return bundle.equals(currentBundle) && proxy.equals(currentProxy);
        }
    }
}
