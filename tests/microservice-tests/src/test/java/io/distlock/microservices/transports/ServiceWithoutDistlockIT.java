package io.distlock.microservices.transports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.RecordingService;
import io.distlock.microservices.transports.CallingService.Client;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.EnumSet;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;

/** Every client calls services that have no distlock: stock over HTTP, and account over gRPC. */
@ExtendWith(OutputCaptureExtension.class)
class ServiceWithoutDistlockIT {

    private static final Set<Client> CLIENTS = EnumSet.complementOf(EnumSet.of(Client.IN_PROCESS));

    private static Cluster cluster;
    private static ConfigurableApplicationContext stock;

    private final String id = UUID.randomUUID().toString();

    @BeforeAll
    static void start() {
        cluster = Cluster.joining("order", "stock");
        stock = cluster.start("stock", Secured.class, "distlock.txn.enabled=false", "spring.grpc.server.enabled=true");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void noClientSendsItsCall() {
        try (ConfigurableApplicationContext order = startOrder("order, stock, account", "")) {
            for (Client client : CLIENTS) {
                assertThatThrownBy(() -> Cluster.inTransaction(order, () -> client.call(order, id)), "%s", client)
                        .hasStackTraceContaining(CallProblem.SERVICE_WITHOUT_DISTLOCK.tag())
                        .hasStackTraceContaining("Service '%s' does not", client.service());
            }
        }

        assertThat(rows()).isZero();
    }

    @Test
    void independentServicesAreCalledWithoutAWarning(CapturedOutput output) throws Exception {
        try (ConfigurableApplicationContext order = startOrder("order", "STOCK, account, third-party")) {
            Cluster.inTransaction(order, () -> {
                CLIENTS.forEach(client -> client.call(order, id));
                order.getBean(CallingService.ThirdParty.class).record(id);
                order.getBean(CallingService.StockInstance.class).record(id);
            });
        }

        assertThat(rows()).isEqualTo(CLIENTS.size() + 2);
        assertThat(output).doesNotContain("does not undo");
    }

    @Test
    void typoIsRejectedAlthoughTheClientHasAUrl() {
        try (ConfigurableApplicationContext order = startOrder("order, third-paty", "")) {
            assertThatThrownBy(() -> Cluster.inTransaction(order, () -> order.getBean(CallingService.ThirdParty.class)
                            .record(id)))
                    .hasMessageContainingAll(CallProblem.UNLISTED_ADDRESS.tag(), "listed service 'third-paty'");
        }

        assertThat(rows()).isZero();
    }

    private static ConfigurableApplicationContext startOrder(String services, String independent) {
        return cluster.start(
                "order",
                CallingService.class,
                "distlock.txn.services=" + services,
                "distlock.txn.independent-services=" + independent,
                "distlock.txn.http.targets.stock.order-timeout=" + TestTimeout.LIMIT,
                "distlock.txn.http.targets.account.order-timeout=" + TestTimeout.LIMIT,
                "distlock.txn.shutdown-timeout=100ms",
                "third-party.url=http://localhost:" + Cluster.address(stock).getPort(),
                "stock-instance.url=" + Cluster.address(stock),
                "spring.grpc.client.channel.account.target=static://127.0.0.1:"
                        + stock.getBean(GrpcServerLifecycle.class).getPort(),
                "resilience4j.timelimiter.configs.default.timeout-duration=2m");
    }

    private int rows() {
        return cluster.jdbc("stock")
                .sql("SELECT COUNT(*) FROM calls WHERE id = ?")
                .param(id)
                .query(Integer.class)
                .single();
    }

    /** Responds to probes as a service that requires credentials does. */
    @Import(RecordingService.class)
    static class Secured {

        @Bean
        Filter authentication() {
            return (request, response, chain) -> {
                if (((HttpServletRequest) request).getMethod().equals("POST")) {
                    chain.doFilter(request, response);
                } else {
                    ((HttpServletResponse) response).setStatus(401);
                }
            };
        }
    }
}
