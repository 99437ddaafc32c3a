package io.distlock.messages;

import static io.distlock.messages.Bookkeeper.ACCOUNT;
import static io.distlock.messages.Bookkeeper.ORDER;
import static io.distlock.messages.Bookkeeper.SERVICES;
import static io.distlock.messages.Bookkeeper.STOCK;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.ReplicatedDatabase;
import io.distlock.devservers.TestTimeout;
import io.distlock.messages.Bookkeeper.Order;
import io.distlock.messages.ReplicatedShop.Response;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three services take orders while each of their databases fails over to a synchronous standby, which they reach before its promotion.
 * {@code -Dfaults.seed} selects the first schedule, and {@code -Dfaults.rounds} the number of schedules. {@code -Dfaults.switchovers} adds
 * that many schedules of planned switchovers.
 */
@Tag("failover")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DatabaseFailoverIT {

    private static final int CALLERS = 4;
    private static final int CALLER_PAUSE_MILLIS = 100;

    private final TestKafka kafka = new TestKafka();

    @AfterAll
    void stopKafka() {
        kafka.close();
    }

    static Stream<FailoverSchedule> schedules() {
        long first = Long.getLong("faults.seed", 1);
        long end = first + Integer.getInteger("faults.rounds", 1);
        return Stream.concat(
                LongStream.range(first, end).mapToObj(FailoverSchedule::of),
                LongStream.range(end, end + Integer.getInteger("faults.switchovers", 0))
                        .mapToObj(FailoverSchedule::ofSwitchovers));
    }

    @ParameterizedTest
    @MethodSource("schedules")
    void failoversSplitNoOrderAndLoseNoMessage(FailoverSchedule schedule) throws InterruptedException {
        try (ReplicatedShop shop = new ReplicatedShop("seed" + schedule.seed(), kafka)) {
            shop.start(ReplicatedDatabase::synchronous);

            runWithCallers(shop, schedule);
            shop.awaitAcknowledgements();

            assertBooksBalance(shop);
            assertCallersSawTheOutcome(shop);
            for (String service : SERVICES) {
                assertThat(shop.delivery(service, "").findings())
                        .as("messages of %s", service)
                        .isEmpty();
            }
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("Failed with -Dfaults.seed=%d: %s".formatted(schedule.seed(), schedule), e);
        }
    }

    private static void runWithCallers(ReplicatedShop shop, FailoverSchedule schedule) throws InterruptedException {
        Random random = new Random(schedule.seed());
        AtomicInteger numbers = new AtomicInteger();
        ScheduledExecutorService callers = Executors.newScheduledThreadPool(CALLERS);
        try {
            for (int i = 0; i < CALLERS; i++) {
                var unused = callers.scheduleWithFixedDelay(
                        () -> shop.place(order(numbers.incrementAndGet(), random)),
                        0,
                        CALLER_PAUSE_MILLIS,
                        MILLISECONDS);
            }
            schedule.run(shop);
        } finally {
            callers.shutdown();
        }
        assertThat(callers.awaitTermination(TestTimeout.SECONDS, SECONDS))
                .as("all callers get a response")
                .isTrue();
    }

    /** Every fifth order is declined, by each service in turn. */
    private static Order order(int number, Random random) {
        return new Order(
                "order-" + number,
                random.nextInt(FailoverSchedule.HELD_KEY + 1, ReplicatedShop.KEYS),
                random.nextInt(1, 100),
                number % 5 == 0 ? SERVICES.get(number % SERVICES.size()) : "");
    }

    private static void assertBooksBalance(ReplicatedShop shop) {
        Map<String, List<String>> bookedBy = SERVICES.stream()
                .flatMap(service -> shop.entries(service).stream().map(order -> Map.entry(order, service)))
                .collect(Collectors.groupingBy(
                        Map.Entry::getKey, TreeMap::new, Collectors.mapping(Map.Entry::getValue, Collectors.toList())));
        bookedBy.values().removeIf(SERVICES::equals);
        assertThat(bookedBy)
                .as("split orders, with the services that committed them")
                .isEmpty();
        long ordered = shop.number(ORDER, "SELECT sum(amount) FROM entry");
        for (String service : SERVICES) {
            assertThat(shop.number(service, "SELECT sum(amount) FROM total"))
                    .as("total of %s", service)
                    .isEqualTo(ordered);
        }
    }

    private static void assertCallersSawTheOutcome(ReplicatedShop shop) {
        Set<String> committed = Set.copyOf(shop.entries(ORDER));
        Map<String, Response> responses = shop.responses();
        assertThat(responses.entrySet())
                .filteredOn(order -> order.getValue() != Response.IN_DOUBT)
                .filteredOn(order -> committed.contains(order.getKey()) != (order.getValue() == Response.SUCCEEDED))
                .as("responses that contradict the books")
                .isEmpty();
        assertThat(responses).containsValue(Response.DECLINED);
        assertThat(committed).contains("held-" + STOCK, "silent-" + STOCK, "held-" + ACCOUNT, "silent-" + ACCOUNT);
    }
}
