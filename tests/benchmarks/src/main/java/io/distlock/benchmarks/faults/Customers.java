package io.distlock.benchmarks.faults;

import io.distlock.devservers.Await;
import io.distlock.devservers.TestTimeout;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Places orders at a fixed rate, regardless of pending responses, and never retries one. Thread-safe. */
final class Customers {

    private static final int WARM_UP_ORDERS = 50;
    private static final Duration STEADY_BEFORE = Duration.ofSeconds(1);
    private static final Duration STEADY_AFTER = Duration.ofSeconds(10);

    private final String url;
    private final Duration interval;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    Customers(String url, Duration interval) {
        this.url = url;
        this.interval = interval;
    }

    /** Places unmeasured orders, one at a time. */
    void warmUp() {
        for (int i = 0; i < WARM_UP_ORDERS; i++) {
            if (!place().join().succeeded()) {
                throw new IllegalStateException("An order failed before the fault; see the logs in target/workers");
            }
        }
    }

    /** Returns the orders from shortly before a fault until they succeed steadily again. */
    List<Order> orderDuring(Runnable fault) {
        List<CompletableFuture<Order>> orders = new CopyOnWriteArrayList<>();
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try {
            var unused =
                    timer.scheduleAtFixedRate(() -> orders.add(place()), 0, interval.toMillis(), TimeUnit.MILLISECONDS);
            awaitConsecutiveSuccesses(orders, STEADY_BEFORE);
            fault.run();
            awaitConsecutiveSuccesses(orders, STEADY_AFTER);
        } finally {
            timer.shutdown();
        }
        Await.until("the last order is sent", TestTimeout.LIMIT, timer::isTerminated);
        return orders.stream().map(CompletableFuture::join).toList();
    }

    /** Counts only the orders that are placed from now on. */
    private void awaitConsecutiveSuccesses(List<CompletableFuture<Order>> orders, Duration period) {
        long count = Math.max(1, period.dividedBy(interval));
        int first = orders.size();
        Await.until(count + " consecutive orders succeed; see the logs in target/workers", TestTimeout.LIMIT, () -> {
            int successes = 0;
            for (int i = first; i < orders.size() && successes < count; i++) {
                CompletableFuture<Order> order = orders.get(i);
                successes = order.isDone() && order.join().succeeded() ? successes + 1 : 0;
            }
            return successes == count;
        });
    }

    private CompletableFuture<Order> place() {
        String id = UUID.randomUUID().toString();
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + "/orders/" + id))
                .timeout(TestTimeout.LIMIT)
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        long start = System.nanoTime();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .handle((response, failure) -> new Order(
                        id,
                        Duration.ofNanos(System.nanoTime() - start),
                        failure == null && response.statusCode() == 200
                                ? Optional.of(Long.parseLong(response.body()))
                                : Optional.empty()));
    }
}
