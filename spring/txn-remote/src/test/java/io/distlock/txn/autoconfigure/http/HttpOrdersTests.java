package io.distlock.txn.autoconfigure.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.distlock.diagnostics.Problems;
import io.distlock.txn.remote.RemoteCalls;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HttpOrdersTests {

    private static final RemoteCalls.Order ORDER =
            new RemoteCalls.Order("POST", "/txn/branches/00000000000000a1-00000000000000b2-1f/2.0471193/commit", "any");

    private final TargetClients clients = new TargetClients(() -> null, null, Problems.withDefaults());
    private final Queue<URI> addresses = new ArrayDeque<>();
    private final HttpOrders orders = new HttpOrders(
            new HttpTargets(List.of(new HttpTarget(
                    "stock",
                    URI.create("http://stock"),
                    Duration.ofSeconds(30),
                    Duration.ofSeconds(30),
                    Duration.ofSeconds(30),
                    Optional.empty(),
                    false,
                    true))),
            clients,
            () -> (target, base) -> addresses.remove(),
            OrderTracing.NONE,
            new PlainTextWarning("shop", false, Problems.withDefaults()));
    private Gateway living;
    private final Socket nobody = new Socket();
    private URI dead;

    @BeforeEach
    void start() throws Exception {
        living = new Gateway();
        living.way = (gateway, request, isOrder) -> null;
        nobody.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)); // and so does nobody else
        dead = URI.create("http://localhost:" + nobody.getLocalPort());
    }

    @AfterEach
    void stop() throws Exception {
        living.close();
        nobody.close();
        clients.close();
    }

    @Test
    void servicesWithEqualSettingsShareAClientAndItsThread() {
        BlockingClient ofStock = clients.blocking(target("stock", Duration.ofSeconds(1)));

        assertThat(clients.blocking(target("account", Duration.ofSeconds(1)))).isSameAs(ofStock);
        assertThat(clients.blocking(target("distant", Duration.ofSeconds(5)))).isNotSameAs(ofStock);
    }

    private static HttpTarget target(String name, Duration connectTimeout) {
        return new HttpTarget(
                name,
                URI.create("http://127.0.0.1"),
                connectTimeout,
                null,
                connectTimeout,
                Optional.empty(),
                false,
                true);
    }

    @Test
    void instanceThatTakesNoConnectionIsPassedOver() {
        addresses.addAll(List.of(dead, URI.create(living.url())));

        // the connection just ends there
        assertThatExceptionOfType(IOException.class)
                .isThrownBy(() -> orders.send("stock", ORDER))
                .isNotInstanceOf(ConnectException.class);

        assertThat(living.messages).containsExactly("POST commit");
    }

    @Test
    void orderThatMayHaveArrivedIsNotSentAgain() {
        addresses.addAll(List.of(URI.create(living.url()), dead));

        assertThatExceptionOfType(IOException.class).isThrownBy(() -> orders.send("stock", ORDER));

        assertThat(addresses).hasSize(1);
    }

    @Test
    void soleInstanceIsNotAskedTwice() {
        addresses.addAll(List.of(dead, dead, URI.create(living.url())));

        assertThatExceptionOfType(ConnectException.class)
                .isThrownBy(() -> orders.send("stock", ORDER))
                .withMessage("Cannot connect to " + dead.getAuthority());

        assertThat(addresses).hasSize(1);
    }
}
