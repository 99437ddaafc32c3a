package io.distlock.annotations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.Propagation;
import io.github.resilience4j.bulkhead.annotation.Bulkhead;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.circuitbreaker.annotation.CircuitBreaker;
import io.github.resilience4j.ratelimiter.annotation.RateLimiter;
import io.github.resilience4j.retry.annotation.Retry;
import io.github.resilience4j.timelimiter.annotation.TimeLimiter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.http.HttpStatus;
import org.springframework.web.server.ResponseStatusException;

/** A call behind each of Resilience4j's five annotations, with a fallback, joins its transaction, and its failure is not hidden. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ResilientClientsIT {

    private static final List<Mode> MODES = List.of(Mode.JOINED, Mode.JTA);
    private static final String FALLBACK = "fallback";

    private final Servers servers = new Servers("joined", "jta");
    private final Map<Mode, Service> services = new EnumMap<>(Mode.class);

    private String id = "";

    @BeforeAll
    void start() {
        for (Mode mode : MODES) {
            services.put(
                    mode,
                    servers.start(
                            mode.name().toLowerCase(Locale.ROOT),
                            mode,
                            List.of(Orders.class, Client.class),
                            "distlock.txn.timeout=100s",
                            "resilience4j.timelimiter.configs.default.timeout-duration=2m"));
        }
    }

    @BeforeEach
    void chooseId() {
        id = UUID.randomUUID().toString();
    }

    @AfterAll
    void stop() {
        servers.close();
    }

    static Stream<Arguments> table() {
        return MODES.stream().flatMap(mode -> Stream.of(Guard.values()).map(guard -> Arguments.of(mode, guard)));
    }

    @ParameterizedTest
    @MethodSource("table")
    void callCommitsWithTheOrder(Mode mode, Guard guard) {
        place(mode, () -> call(mode, guard, this::deduct));

        assertRows(mode, 1, 1);
    }

    @ParameterizedTest
    @MethodSource("table")
    void callRollsBackWithTheOrder(Mode mode, Guard guard) {
        placeAndFail(mode, () -> assertThat(call(mode, guard, this::deduct)).isEqualTo("inserted"));

        assertRows(mode, 0, 0);
    }

    @ParameterizedTest
    @MethodSource("table")
    void fallbackDoesNotHideAFailedCall(Mode mode, Guard guard) {
        assertThatThrownBy(() -> place(mode, () -> assertThat(call(mode, guard, ResilientClientsIT::refuse))
                        .isEqualTo(FALLBACK)))
                .hasMessageContaining(CallProblem.CAUGHT_FAILURE.tag());

        assertRows(mode, 0, 0);
    }

    @ParameterizedTest
    @MethodSource("table")
    void fallbackOfAnOptionalCallCommits(Mode mode, Guard guard) {
        place(mode, () -> orders(mode).optionally(() -> call(mode, guard, ResilientClientsIT::refuse)));

        assertRows(mode, 1, 0);
    }

    @ParameterizedTest
    @MethodSource("table")
    void callWithoutATransactionCommitsByItself(Mode mode, Guard guard) {
        call(mode, guard, this::deduct);

        assertRows(mode, 0, 1);
    }

    @ParameterizedTest
    @CsvSource({"JOINED, RETRY", "JOINED, ASYNCHRONOUS_RETRY", "JTA, RETRY", "JTA, ASYNCHRONOUS_RETRY"})
    void secondAttemptJoins(Mode mode, Guard guard) {
        AtomicBoolean hasFailed = new AtomicBoolean();
        Supplier<String> handler = () -> hasFailed.getAndSet(true) ? deduct() : refuse();

        placeAndFail(mode, () -> orders(mode)
                .optionally(() -> assertThat(call(mode, guard, handler)).isEqualTo("inserted")));

        assertRows(mode, 0, 0);
    }

    @ParameterizedTest
    @EnumSource(names = {"JOINED", "JTA"})
    void writeOnTheThreadOfABulkheadIsRejected(Mode mode) {
        Service order = services.get(mode);

        assertThatThrownBy(() -> place(mode, () -> order.bean(Client.class)
                        .inThreadPool(() -> order.insert(id))
                        .join()))
                .hasMessageContaining(JoinedProblem.OTHER_THREAD.tag());
        assertThatThrownBy(() -> place(mode, () -> order.bean(Client.class)
                        .inThreadPool(() -> order.deposit(id))
                        .join()))
                .hasMessageContaining(JoinedProblem.OTHER_THREAD.tag());
        orders(mode).place(() -> assertThat(order.bean(Client.class)
                        .inThreadPool(() -> "rows: " + order.rows(id))
                        .join())
                .isEqualTo("rows: 0"));

        assertRows(mode, 0, 0);
    }

    @ParameterizedTest
    @EnumSource(names = {"JOINED", "JTA"})
    void bulkheadWorkThatOutlastsTheCommitRunsOutside(Mode mode) {
        Service order = services.get(mode);
        CompletableFuture<Boolean> committed = new CompletableFuture<>();
        List<CompletableFuture<String>> work = new ArrayList<>();

        orders(mode)
                .place(() -> work.add(order.bean(Client.class).inThreadPool(() -> {
                    committed.join();
                    order.insert(id);
                    return order.call(servers.ledger(), this::deduct);
                })));
        committed.complete(true);

        assertThat(work.get(0).join()).isEqualTo("inserted");
        assertRows(mode, 1, 1);
    }

    @ParameterizedTest
    @EnumSource(names = {"JOINED", "JTA"})
    void notSupportedLeavesTheTransactionOnTheThreadOfABulkhead(Mode mode) {
        Service order = services.get(mode);

        placeAndFail(mode, () -> order.bean(Client.class)
                .inThreadPool(() -> orders(mode).outside(() -> {
                    order.insert(id);
                    return order.call(servers.ledger(), this::deduct);
                }))
                .join());

        assertRows(mode, 1, 1);
    }

    @ParameterizedTest
    @EnumSource(names = {"JOINED", "JTA"})
    void writesToDetectsACallThatWasNotSent(Mode mode) {
        Service order = services.get(mode);
        var breaker = order.bean(CircuitBreakerRegistry.class).circuitBreaker("order");
        breaker.transitionToForcedOpenState();
        try {
            assertThatThrownBy(
                            () -> orders(mode).writingToLedger(() -> call(mode, Guard.CIRCUIT_BREAKER, this::deduct)))
                    .hasMessageContaining(CallProblem.MISSING_WRITE.tag());
        } finally {
            breaker.reset();
        }
    }

    private void place(Mode mode, Runnable calls) {
        orders(mode).place(() -> {
            services.get(mode).insert(id);
            calls.run();
        });
    }

    private void placeAndFail(Mode mode, Runnable calls) {
        assertThatThrownBy(() -> place(mode, () -> {
                    calls.run();
                    throw new IllegalStateException("order failed");
                }))
                .hasMessage("order failed");
    }

    private String call(Mode mode, Guard guard, Supplier<String> handler) {
        Service order = services.get(mode);
        Client client = order.bean(Client.class);
        Supplier<String> call = () -> order.call(servers.ledger(), handler);
        return switch (guard) {
            case RETRY -> client.retried(call);
            case ASYNCHRONOUS_RETRY -> client.retriedLater(call).join();
            case CIRCUIT_BREAKER -> client.behindBreaker(call);
            case RATE_LIMITER -> client.rateLimited(call);
            case TIME_LIMITER -> client.timeLimited(call).join();
            case BULKHEAD -> client.inBulkhead(call);
            case THREAD_POOL_BULKHEAD -> client.inThreadPool(call).join();
        };
    }

    private String deduct() {
        return servers.ledger().insert(id);
    }

    private static String refuse() {
        throw new ResponseStatusException(HttpStatus.SERVICE_UNAVAILABLE);
    }

    private Orders orders(Mode mode) {
        return services.get(mode).bean(Orders.class);
    }

    private void assertRows(Mode mode, int orders, int deductions) {
        assertThat(services.get(mode).rows(id)).as("orders").isEqualTo(orders);
        assertThat(servers.ledger().rows(id)).as("deductions").isEqualTo(deductions);
    }

    enum Guard {
        RETRY,
        ASYNCHRONOUS_RETRY,
        CIRCUIT_BREAKER,
        RATE_LIMITER,
        TIME_LIMITER,
        BULKHEAD,
        THREAD_POOL_BULKHEAD
    }

    static class Orders {

        @DistributedTransaction
        public void place(Runnable work) {
            work.run();
        }

        @DistributedTransaction(propagation = Propagation.NOT_SUPPORTED)
        public String outside(Supplier<String> work) {
            return work.get();
        }

        @DistributedTransaction(writesTo = "ledger")
        public void writingToLedger(Runnable work) {
            work.run();
        }

        @DistributedTransaction(rollbackOnBranchFailure = false)
        public void optionally(Runnable work) {
            work.run();
        }
    }

    static class Client {

        @Retry(name = "order", fallbackMethod = "fallback")
        public String retried(Supplier<String> call) {
            return call.get();
        }

        @Retry(name = "order", fallbackMethod = "futureFallback")
        public CompletableFuture<String> retriedLater(Supplier<String> call) {
            return CompletableFuture.supplyAsync(call, Runnable::run);
        }

        @CircuitBreaker(name = "order", fallbackMethod = "fallback")
        public String behindBreaker(Supplier<String> call) {
            return call.get();
        }

        @RateLimiter(name = "order", fallbackMethod = "fallback")
        public String rateLimited(Supplier<String> call) {
            return call.get();
        }

        @TimeLimiter(name = "order", fallbackMethod = "futureFallback")
        @Bulkhead(name = "timed", type = Bulkhead.Type.THREADPOOL)
        public CompletableFuture<String> timeLimited(Supplier<String> call) {
            return CompletableFuture.completedFuture(call.get());
        }

        @Bulkhead(name = "order", fallbackMethod = "fallback")
        public String inBulkhead(Supplier<String> call) {
            return call.get();
        }

        @Bulkhead(name = "pool", type = Bulkhead.Type.THREADPOOL, fallbackMethod = "futureFallback")
        public CompletableFuture<String> inThreadPool(Supplier<String> call) {
            return CompletableFuture.completedFuture(call.get());
        }

        public String fallback(Throwable cause) {
            return FALLBACK;
        }

        public CompletableFuture<String> futureFallback(Throwable cause) {
            return CompletableFuture.completedFuture(FALLBACK);
        }
    }
}
