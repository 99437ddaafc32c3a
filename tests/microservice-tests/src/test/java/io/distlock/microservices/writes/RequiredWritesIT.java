package io.distlock.microservices.writes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.alibaba.csp.sentinel.slots.block.flow.FlowRule;
import com.alibaba.csp.sentinel.slots.block.flow.FlowRuleManager;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.ServiceMode;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.autoconfigure.http.TargetInstances;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.web.client.HttpServerErrorException;

/**
 * An order with {@code writesTo} commits if, and only if, its call has written in the transaction. Each service has another database mode:
 * "order" the local one, "stock" joined connections, and "account" JTA.
 */
@Tag("database")
class RequiredWritesIT {

    private static final Map<String, String> CALLEES = Map.of("order", "stock", "stock", "account", "account", "stock");
    private static final Map<String, ConfigurableApplicationContext> SERVICES = new HashMap<>();
    private static final String NOT_JOINED = "no direct call joined";
    private static final String NO_WRITE = "a direct call joined, but failed or left no write";

    private static Cluster cluster;

    @BeforeAll
    static void start() {
        System.setProperty("csp.sentinel.log.dir", "target/sentinel");
        cluster = new Cluster();
        start("stock", ServiceMode.JOINED.configuration());
        start("account", ServiceMode.JTA.configuration());
        start("order", "distlock.txn.xa.enabled=false");
        for (ConfigurableApplicationContext caller : SERVICES.values()) {
            TargetInstances known = caller.getBean(TargetInstances.class);
            SERVICES.forEach((name, service) ->
                    Cluster.eventually(() -> assertThat(known.of(name)).contains(Cluster.address(service))));
        }
    }

    private static void start(String name, String mode) {
        cluster.jdbc(name).sql("CREATE TABLE entry (id VARCHAR(50))").update();
        cluster.jdbc(name).sql("CREATE TABLE item (id INT PRIMARY KEY)").update();
        SERVICES.put(
                name,
                cluster.start(
                        name,
                        WritingService.class,
                        mode,
                        "callee=" + CALLEES.get(name),
                        "distlock.txn.idempotency.enabled=true",
                        "distlock.txn.timeout=100s"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
        SERVICES.clear();
    }

    /** Each way has the explanation in the message, and the number of rows that the escaped call leaves behind. */
    static Stream<Arguments> missingCalls() {
        Stream<Arguments> inEveryMode = initiators()
                .flatMap(from -> Stream.of(
                        missing(from, "early return", order -> {}, NOT_JOINED, 0),
                        missing(from, "unmanaged client", order -> order.escape("write"), NOT_JOINED, 1),
                        missing(
                                from,
                                "unmanaged client and MANDATORY",
                                order -> caught(() -> order.escape("mandatory")),
                                NOT_JOINED,
                                0),
                        missing(
                                from,
                                "another thread",
                                order ->
                                        CompletableFuture.runAsync(order::write).join(),
                                NOT_JOINED,
                                1),
                        missing(from, "Sentinel's fallback", order -> order.withSentinel(0), NOT_JOINED, 0),
                        missing(
                                from,
                                "Resilience4j's fallback",
                                order -> order.withBreaker(CircuitBreaker::transitionToForcedOpenState),
                                NOT_JOINED,
                                0),
                        missing(from, "error code", order -> order.call("error-code"), NO_WRITE, 0),
                        missing(
                                from,
                                "indirect error code",
                                order -> order.callIndirectly("error-code"),
                                NOT_JOINED,
                                0),
                        missing(from, "pool that does not join", order -> order.call("own-pool"), NO_WRITE, 1)));
        // A called service under JTA votes no in these cases.
        Stream<Arguments> withJoinedCallee = Stream.of("order", "account")
                .flatMap(from -> Stream.of(
                        missing(
                                from,
                                "optional 5xx",
                                order -> order.orders.optionally(() -> caught(() -> order.call("unavailable"))),
                                NO_WRITE,
                                0),
                        missing(
                                from,
                                "optional undone write",
                                order -> order.orders.optionally(() -> order.call("undone")),
                                NO_WRITE,
                                0)));
        return Stream.concat(inEveryMode, withJoinedCallee);
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("missingCalls")
    void orderWithAMissingCallCommitsOnlyWithoutTheAttribute(
            String from, Consumer<Order> way, String explanation, int escapedRows) {
        Order unchecked = new Order(from);
        Order checked = new Order(from);

        unchecked.orders.placeUnchecked(unchecked.id, () -> way.accept(unchecked));
        assertThatThrownBy(() -> checked.orders.place(checked.id, () -> way.accept(checked)))
                .isInstanceOf(UnexpectedRollbackException.class)
                .hasMessageContainingAll(
                        CallProblem.MISSING_WRITE.tag(),
                        "'%s' (%s)".formatted(checked.callee, explanation),
                        "MANDATORY");

        assertThat(unchecked.rows()).containsExactly(1, escapedRows);
        assertThat(checked.rows()).containsExactly(0, escapedRows);
    }

    static Stream<Arguments> correctCalls() {
        Stream<Arguments> inEveryMode = initiators()
                .flatMap(from -> Stream.of(
                        correct(from, "direct", Order::write),
                        correct(from, "MANDATORY", order -> order.call("mandatory")),
                        correct(from, "indirect", order -> order.callIndirectly("write")),
                        correct(from, "parallel", Order::inParallel),
                        correct(from, "TCC", order -> order.call("try")),
                        correct(from, "through Sentinel", order -> order.withSentinel(1000)),
                        correct(from, "through Resilience4j", order -> order.withBreaker(CircuitBreaker::reset)),
                        correct(from, "before-commit callback", Order::beforeCommit),
                        correct(from, "retry after an error code", order -> List.of("error-code", "write")
                                .forEach(order::call))));
        return Stream.concat(
                inEveryMode,
                Stream.of(
                        correct("order", "TCC after optional work has failed", order -> order.call("try-after-undone")),
                        correct("order", "TCC after a failed lookup", order -> order.call("try-after-lookup")),
                        correct("order", "optional service fails", order -> {
                            order.write();
                            order.calls.call("account", order.path("error-code"));
                        })));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("correctCalls")
    void correctOrderCommits(String from, Consumer<Order> way) {
        Order order = new Order(from);

        order.orders.place(order.id, () -> way.accept(order));

        assertThat(order.rows()).containsExactly(1, 1);
    }

    @ParameterizedTest
    @MethodSource("initiators")
    void discardedCallDoesNotCountButItsRetryDoes(String from) {
        Order order = new Order(from);
        Runnable failingCall = () -> caught(() -> order.call("failing"));

        assertThatThrownBy(() -> order.orders.placeDespiteFailures(order.id, failingCall))
                .hasMessageContaining(NO_WRITE);
        order.orders.placeDespiteFailures(order.id, () -> {
            failingCall.run();
            order.write();
        });

        assertThat(order.rows()).containsExactly(1, 1);
    }

    @ParameterizedTest
    @MethodSource("initiators")
    void replayWaivesOnlyTheNamesOfItsOwnMethod(String from) {
        Order order = new Order(from);
        Runnable once = () -> order.orders.placeOnce(order.id, order.callee);

        once.run();
        once.run();
        order.orders.placeUnchecked("outer", once);

        assertThatThrownBy(() -> order.orders.place("outer", once)).hasMessageContaining(NOT_JOINED);
        assertThat(order.rows()).containsExactly(1, 1);
    }

    @ParameterizedTest
    @MethodSource("initiators")
    void checkedExceptionCommitsOnlyAfterTheWrite(String from) {
        Order order = new Order(from);

        Throwable early = catchThrowable(() -> order.orders.placeAndThrow(order.id, () -> {}));
        Throwable late = catchThrowable(() -> order.orders.placeAndThrow(order.id, order::write));

        assertThat(early).isInstanceOf(IOException.class);
        assertThat(early.getSuppressed()).singleElement().asString().contains(CallProblem.MISSING_WRITE.tag());
        assertThat(late).isInstanceOf(IOException.class).hasNoSuppressedExceptions();
        assertThat(order.rows()).containsExactly(1, 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"stock", "account"})
    void handlerVotesNoWithoutItsOwnRequiredWrite(String handler) {
        Order order = new Order("order");
        Consumer<String> place = next ->
                order.orders.placeUnchecked(order.id, () -> order.calls.call(handler, order.path("require/" + next)));

        assertThatThrownBy(() -> place.accept("error-code")).hasStackTraceContaining(CallProblem.MISSING_WRITE.tag());
        place.accept("write");

        assertThat(initiators().map(order::rowsIn)).containsOnly(1);
    }

    static Stream<String> initiators() {
        return CALLEES.keySet().stream().sorted();
    }

    private static Arguments missing(
            String from, String name, Consumer<Order> way, String explanation, int escapedRows) {
        return arguments(from, Named.of(name, way), explanation, escapedRows);
    }

    private static Arguments correct(String from, String name, Consumer<Order> way) {
        return arguments(from, Named.of(name, way));
    }

    private static void caught(Runnable call) {
        assertThatThrownBy(call::run).isInstanceOf(HttpServerErrorException.class);
    }

    /** One order, and the ways in which it can call the service that must write. */
    private static final class Order {

        private final String id = UUID.randomUUID().toString();
        private final String initiator;
        private final String callee;
        private final ApplicationContext beans;
        private final Orders orders;
        private final Calls calls;

        Order(String initiator) {
            this.initiator = initiator;
            this.callee = CALLEES.get(initiator);
            this.beans = SERVICES.get(initiator);
            this.orders = beans.getBean(Orders.class);
            this.calls = beans.getBean(Calls.class);
        }

        void write() {
            call("write");
        }

        void call(String handler) {
            calls.call(callee, path(handler));
        }

        void escape(String handler) {
            calls.withUnmanagedClient(callee, path(handler));
        }

        void callIndirectly(String handler) {
            String third = initiator.equals("order") ? "account" : "order";
            calls.call(third, "/forward/" + callee + path(handler));
        }

        void inParallel() {
            Executor executor =
                    beans.getBean(TransactionCoordinator.class).propagating(task -> new Thread(task).start());
            CompletableFuture.allOf(
                            CompletableFuture.runAsync(this::write, executor),
                            CompletableFuture.runAsync(() -> call("error-code"), executor))
                    .join();
        }

        void beforeCommit() {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean readOnly) {
                    write();
                }
            });
        }

        void withSentinel(int callsPerSecond) {
            FlowRuleManager.loadRules(List.of(new FlowRule(Calls.GUARD).setCount(callsPerSecond)));
            calls.withSentinel(callee, path("write"));
        }

        void withBreaker(Consumer<CircuitBreaker> state) {
            state.accept(beans.getBean(CircuitBreakerRegistry.class).circuitBreaker(Calls.GUARD));
            calls.withResilience4j(callee, path("write"));
        }

        String path(String handler) {
            return "/" + handler + "/" + id;
        }

        /** The rows of the initiator, and those of the service that must write. */
        List<Integer> rows() {
            return List.of(rowsIn(initiator), rowsIn(callee));
        }

        int rowsIn(String service) {
            cluster.awaitNothingPrepared();
            return cluster.jdbc(service)
                    .sql("SELECT count(*) FROM entry WHERE id = ?")
                    .param(id)
                    .query(Integer.class)
                    .single();
        }
    }
}
