package io.distlock.together;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.distlock.devservers.TestTimeout;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.together.SpanReceiver.Received;
import io.distlock.txn.BranchId;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.TransactionParticipant;
import io.distlock.txn.spi.Vote;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.contextpropagation.ObservationThreadLocalAccessor;
import io.opentelemetry.proto.trace.v1.Span;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.MDC;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import reactor.core.publisher.Mono;

/** What OpenTelemetry's exporter tells of an order that waits for a lock and works in two services. */
class TraceTests {

    private static SpanReceiver receiver;
    private static ConfigurableApplicationContext stock;
    private static ConfigurableApplicationContext reactiveStock;
    private static ConfigurableApplicationContext shop;

    @BeforeAll
    static void start() throws IOException {
        receiver = new SpanReceiver();
        stock = start("stock", StockService.class);
        reactiveStock = start("reactive-stock", StockService.class, "spring.main.web-application-type=reactive");
        shop = start(
                "shop",
                ShopService.class,
                "distlock.txn.http.targets.stock.connect-timeout=2m",
                "distlock.txn.http.targets.stock.probe=false",
                "distlock.txn.http.targets.reactive-stock.probe=false",
                "distlock.txn.http.targets.reactive-stock.connect-timeout=2m",
                "distlock.txn.http.targets.stock.url=" + url(stock),
                "distlock.txn.http.targets.reactive-stock.url=" + url(reactiveStock));
    }

    @AfterAll
    static void stop() {
        shop.close();
        reactiveStock.close();
        stock.close();
        receiver.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"stock", "reactive-stock"})
    void oneTraceShowsTheWaitTheWorkBothPhasesAndTheOtherService(String service) throws Exception {
        LockManager locks = shop.getBean(LockManager.class);
        CompletableFuture<String> order;
        try (LockHandle other = locks.acquire(LockRequest.of("stock"))) {
            order = CompletableFuture.supplyAsync(() -> RestClient.create(url(shop))
                    .post()
                    .uri("/orders/" + service)
                    .retrieve()
                    .body(String.class));
            Awaitility.await()
                    .atMost(TestTimeout.LIMIT)
                    .until(() -> shop.getBean(MeterRegistry.class)
                                    .get("distlock.waiters")
                                    .gauge()
                                    .value()
                            == 1);
        }
        assertThat(order.get(1, TimeUnit.MINUTES)).isEqualTo("placed");

        Awaitility.await().atMost(TestTimeout.LIMIT).untilAsserted(() -> assertThat(lines(service))
                .containsExactlyInAnyOrder(
                        "shop: http post /orders/{service}",
                        "shop: acquire stock, in http post /orders/{service}",
                        "shop: work under stock, in http post /orders/{service}",
                        "shop: transaction order, in work under stock",
                        "shop: http post, in transaction order",
                        service + ": http post /reservations, in http post",
                        "shop: prepare order, in transaction order",
                        "shop: prepare ledger, in prepare order",
                        "shop: decide order, in transaction order",
                        "shop: complete order, in transaction order",
                        "shop: commit ledger, in complete order",
                        "shop: commit http:%s, in complete order".formatted(service),
                        "shop: commit %1$s, in commit http:%1$s".formatted(service),
                        "%1$s: http post /txn/branches/**, in commit %1$s".formatted(service),
                        service + ": commit shelf.reserve, in http post /txn/branches/**"));
        assertThat(span(service, "acquire stock").getEndTimeUnixNano())
                .isLessThanOrEqualTo(span(service, "work under stock").getStartTimeUnixNano());
        assertThat(receiver.spans())
                .filteredOn(received -> received.service().equals(service))
                .extracting(received -> received.span().getTraceId())
                .containsOnly(span(service, "http post /orders/{service}").getTraceId());
        Ledger ledger = shop.getBean(Ledger.class);
        assertThat(ledger.traces).containsOnlyKeys("prepare", "commit").allSatisfy((phase, trace) -> assertThat(
                        HexFormat.of().parseHex(trace))
                .isEqualTo(span(service, "http post /orders/{service}")
                        .getTraceId()
                        .toByteArray()));
    }

    @Test
    void logLinesOfWorkThatHadToWaitCarryTheTraceOfItsCaller() throws Exception {
        Orders orders = shop.getBean(Orders.class);
        ObservationRegistry observations = shop.getBean(ObservationRegistry.class);
        Observation request = Observation.start("request", observations);
        CompletableFuture<String> later;
        CompletableFuture<String> published;
        CompletableFuture<String> elsewhere;
        String trace;
        try (LockHandle other = shop.getBean(LockManager.class).acquire(LockRequest.of("stock"))) {
            try (Observation.Scope scope = request.openScope()) {
                trace = trace();
                later = orders.later();
                published = orders.published().contextCapture().toFuture(); // as Reactor's hook requires
            }
            // as WebFlux subscribes
            elsewhere = orders.published()
                    .contextWrite(context -> context.put(ObservationThreadLocalAccessor.KEY, request))
                    .toFuture();
        } finally {
            request.stop();
        }

        assertThat(trace).hasSize(32);
        assertThat(later.get(1, TimeUnit.MINUTES)).isEqualTo(trace);
        assertThat(published.get(1, TimeUnit.MINUTES)).isEqualTo(trace);
        assertThat(elsewhere.get(1, TimeUnit.MINUTES)).isEqualTo(trace);
    }

    private static String trace() {
        return String.valueOf(MDC.get("traceId"));
    }

    /** The spans of the order, each with its parent. */
    private static List<String> lines(String service) {
        Map<ByteString, String> names = spansOfOrder(service)
                .collect(Collectors.toMap(received -> received.span().getSpanId(), received -> received.span()
                        .getName()));
        return spansOfOrder(service)
                .map(received -> "%s: %s%s"
                        .formatted(
                                received.service(),
                                received.span().getName(),
                                Optional.ofNullable(names.get(received.span().getParentSpanId()))
                                        .map(", in "::concat)
                                        .orElse("")))
                .toList();
    }

    private static Span span(String service, String name) {
        return spansOfOrder(service)
                .map(Received::span)
                .filter(span -> span.getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static Stream<Received> spansOfOrder(String service) {
        Set<ByteString> traces = receiver.spans().stream()
                .filter(received -> received.attributes().containsValue("/orders/" + service))
                .map(received -> received.span().getTraceId())
                .collect(Collectors.toSet());
        return receiver.spans().stream()
                .filter(received -> traces.contains(received.span().getTraceId()));
    }

    private static ConfigurableApplicationContext start(String service, Class<?> type, String... more) {
        List<String> properties = new ArrayList<>(List.of(
                "spring.application.name=" + service,
                "spring.main.banner-mode=off",
                "spring.datasource.url=jdbc:h2:mem:trace;DB_CLOSE_DELAY=-1",
                "server.port=0",
                "server.address=127.0.0.1",
                "distlock.store=memory",
                "distlock.wait-time=1m",
                "distlock.txn.log.type=jdbc",
                "distlock.txn.http.enabled=true",
                "distlock.txn.http.secret=0123456789abcdef0123456789abcdef",
                "distlock.txn.shutdown-timeout=1s",
                "distlock.txn.recovery.interval=1h", // on a slow machine it would call branches, too
                "management.tracing.sampling.probability=1",
                "management.opentelemetry.tracing.export.schedule-delay=100ms",
                "management.opentelemetry.tracing.export.otlp.endpoint=" + receiver.url()));
        properties.addAll(List.of(more));
        return new SpringApplicationBuilder(type)
                .properties(properties.toArray(String[]::new))
                .run();
    }

    private static String url(ConfigurableApplicationContext service) {
        return "http://127.0.0.1:" + service.getEnvironment().getRequiredProperty("local.server.port");
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({OrderController.class, Orders.class, Ledger.class})
    static class ShopService {}

    @RestController
    static class OrderController {

        private final Orders orders;

        OrderController(Orders orders) {
            this.orders = orders;
        }

        @PostMapping("/orders/{service}")
        String order(@PathVariable String service) {
            return orders.place(service);
        }
    }

    static class Orders {

        private final Ledger ledger;
        private final TransactionCoordinator coordinator;
        private final RestClient client;
        private final Environment environment;

        Orders(Ledger ledger, TransactionCoordinator coordinator, RestClient.Builder client, Environment environment) {
            this.ledger = ledger;
            this.coordinator = coordinator;
            this.client = client.build();
            this.environment = environment;
        }

        @DistributedLock("stock")
        public CompletableFuture<String> later() {
            return CompletableFuture.completedFuture(trace());
        }

        @DistributedLock("stock")
        public Mono<String> published() {
            return Mono.fromSupplier(TraceTests::trace);
        }

        @DistributedLock("stock")
        @DistributedTransaction("order")
        public String place(String service) {
            coordinator.current().orElseThrow().enlist(ledger.name());
            String url = environment.getRequiredProperty("distlock.txn.http.targets.%s.url".formatted(service));
            client.post().uri(url + "/reservations").retrieve().toBodilessEntity();
            return "placed";
        }
    }

    /** Votes when it is asked, and remembers the trace that its log lines would carry. */
    static class Ledger implements TransactionParticipant {

        private final Map<String, String> traces = new ConcurrentHashMap<>();

        @Override
        public String name() {
            return "ledger";
        }

        @Override
        public Vote prepare(BranchId branch) {
            traces.put("prepare", trace());
            return Vote.PREPARED;
        }

        @Override
        public void commit(BranchId branch) {
            traces.put("commit", trace());
        }

        @Override
        public void rollback(BranchId branch) {}

        @Override
        public BranchStatus status(BranchId branch) {
            return BranchStatus.UNKNOWN;
        }

        @Override
        public List<InDoubtBranch> inDoubt(int limit) {
            return List.of();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({StockController.class, Shelf.class})
    static class StockService {}

    @RestController
    static class StockController {

        private final Shelf shelf;

        StockController(Shelf shelf) {
            this.shelf = shelf;
        }

        @PostMapping("/reservations")
        void reserve() {
            shelf.reserve();
        }
    }

    @TccParticipant("shelf")
    public static class Shelf {

        @Try
        public void reserve() {}

        @Confirm
        public void ship() {}

        @Cancel
        public void release() {}
    }
}
