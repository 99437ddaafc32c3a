package io.distlock.benchmarks.overload;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** Clients that place one order after another over HTTP. Confined to one thread. */
final class Clients implements AutoCloseable {

    private static final Duration PATIENT = Duration.ofMinutes(2);
    private static final Duration IMPATIENT = Duration.ofSeconds(1);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    private final Sale sale;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicLong acknowledged = new AtomicLong();

    /**
     * The result of one load.
     *
     * @param placed when each order succeeded, from the start of the load
     * @param failed requests that failed or timed out
     */
    record Load(Duration length, List<Duration> placed, long failed) {

        /** Orders per second, without those that succeeded after the end. */
        double goodput() {
            return goodput(Duration.ZERO, length);
        }

        double goodput(Duration from, Duration window) {
            long count = placed.stream()
                    .filter(at -> at.compareTo(from) >= 0 && at.compareTo(from.plus(window)) < 0)
                    .count();
            return 1000.0 * (double) count / (double) window.toMillis();
        }
    }

    Clients(Sale sale) {
        this.sale = sale;
    }

    /** @param retries whether a client gives a request up after a second, and repeats it with the same key until it succeeds */
    Load run(int clients, boolean retries, Duration length) throws InterruptedException, ExecutionException {
        long start = System.nanoTime();
        Queue<Duration> placed = new ConcurrentLinkedQueue<>();
        AtomicLong failed = new AtomicLong();
        List<Callable<Boolean>> work = IntStream.range(0, clients)
                .<Callable<Boolean>>mapToObj(client -> () -> {
                    String id = UUID.randomUUID().toString();
                    while (System.nanoTime() - start < length.toNanos()) {
                        boolean succeeded = post(sale.addressOf(client, retries, id), retries ? IMPATIENT : PATIENT);
                        if (succeeded) {
                            placed.add(Duration.ofNanos(System.nanoTime() - start));
                        } else {
                            failed.incrementAndGet();
                            Thread.sleep(RETRY_PAUSE.toMillis());
                        }
                        id = succeeded || !retries ? UUID.randomUUID().toString() : id;
                    }
                    return true;
                })
                .toList();
        for (Future<Boolean> client : threads.invokeAll(work)) {
            client.get();
        }
        acknowledged.addAndGet(placed.size());
        return new Load(length, List.copyOf(placed), failed.get());
    }

    long acknowledged() {
        return acknowledged.get();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    private boolean post(URI address, Duration timeout) throws InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(address)
                .timeout(timeout)
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        try {
            return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200;
        } catch (IOException e) {
            return false;
        }
    }
}
