package io.distlock.txn.autoconfigure.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.sun.net.httpserver.HttpServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.Problems;
import io.distlock.txn.remote.RemoteCalls;
import io.distlock.txn.remote.RemoteHeaders;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslStoreBundle;

/** Commands to a service that accepts no direct connection, in a JVM with a default proxy. */
class CommandProxyTests {

    private static final RemoteCalls.Order COMMIT = new RemoteCalls.Order("POST", "/txn/branches/1/2/commit", "any");

    private final ProxySelector original = ProxySelector.getDefault();
    private final TargetClients clients = new TargetClients(() -> null, null, Problems.withDefaults());
    private final Socket unreachable = new Socket();
    private final AtomicBoolean forwards = new AtomicBoolean(true);
    private final AtomicInteger lookups = new AtomicInteger();
    private HttpServer proxy;
    private HttpOrders orders;

    @BeforeEach
    void start() throws Exception {
        unreachable.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.createContext("/", exchange -> {
            if (forwards.get()) {
                exchange.getResponseHeaders().add(RemoteHeaders.OUTCOME, "committed");
            }
            exchange.sendResponseHeaders(forwards.get() ? 200 : 403, -1);
            exchange.close();
        });
        proxy.start();
        ProxySelector.setDefault(ProxySelector.of(proxy.getAddress()));
        URI url = URI.create("http://127.0.0.1:" + unreachable.getLocalPort());
        orders = new HttpOrders(
                new HttpTargets(List.of(new HttpTarget(
                        "stock", url, TestTimeout.LIMIT, null, TestTimeout.LIMIT, Optional.empty(), false, true))),
                clients,
                () -> (target, base) -> {
                    lookups.incrementAndGet();
                    return base;
                },
                OrderTracing.NONE,
                new PlainTextWarning("shop", false, Problems.withDefaults()));
    }

    @AfterEach
    void stop() throws Exception {
        ProxySelector.setDefault(original);
        proxy.stop(0);
        unreachable.close();
        clients.close();
    }

    @Test
    void commandsUseTheProxyAfterAConnectFailure() throws Exception {
        assertThat(orders.send("stock", COMMIT).outcomes()).containsExactly("committed");

        lookups.set(0);
        assertThat(orders.send("stock", COMMIT).outcomes()).containsExactly("committed");
        assertThat(lookups).as("no second instance is looked up").hasValue(1);
    }

    @Test
    void commandsFollowANewDefaultProxy() throws Exception {
        ProxySelector working = ProxySelector.getDefault();
        ProxySelector.setDefault(ProxySelector.of((InetSocketAddress) unreachable.getLocalSocketAddress()));
        assertThatExceptionOfType(ConnectException.class).isThrownBy(() -> orders.send("stock", COMMIT));

        ProxySelector.setDefault(working);

        assertThat(orders.send("stock", COMMIT).outcomes()).containsExactly("committed");
    }

    @Test
    void proxiedClientIsReplacedOnlyWithItsBundle() throws Exception {
        DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry("own", SslBundle.of(SslStoreBundle.NONE));
        URI url = URI.create("https://127.0.0.1:" + unreachable.getLocalPort());
        HttpTarget target = new HttpTarget(
                "stock", url, TestTimeout.LIMIT, null, TestTimeout.LIMIT, Optional.of("own"), false, true);
        TargetClients secure = new TargetClients(() -> bundles, null, Problems.withDefaults());
        try (BlockingClient former = secure.proxied(target, url).orElseThrow()) {
            assertThat(secure.proxied(target, url)).containsSame(former);

            bundles.updateBundle("own", SslBundle.of(SslStoreBundle.NONE));

            assertThat(secure.proxied(target, url)).get().isNotSameAs(former);
        } finally {
            secure.close();
        }
    }

    @Test
    void errorOfTheProxyIsNotTakenForAResponseOfTheService() throws Exception {
        orders.send("stock", COMMIT);
        forwards.set(false);

        assertThatExceptionOfType(ConnectException.class).isThrownBy(() -> orders.send("stock", COMMIT));
    }
}
