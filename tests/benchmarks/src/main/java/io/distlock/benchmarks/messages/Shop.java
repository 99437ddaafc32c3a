package io.distlock.benchmarks.messages;

import io.distlock.devservers.TestTimeout;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** The running application of one contender. Thread-safe. */
final class Shop implements AutoCloseable {

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(5);

    private final Contender contender;
    private final ConfigurableApplicationContext context;
    private final Checkout checkout;
    private final Outbox outbox;

    Shop(Contender contender, ConfigurableApplicationContext context) {
        this.contender = contender;
        this.context = context;
        this.checkout = context.getBean(Checkout.class);
        this.outbox = context.getBean(Outbox.class);
    }

    void resumeDelivery() {
        outbox.resume();
    }

    /** Commits one row and one event. */
    void order(Series series) {
        if (contender == Contender.DISTRIBUTED) {
            checkout.placeInDistributedTransaction(series.nextKey());
        } else {
            checkout.place(series.nextKey());
        }
    }

    /** Commits many events in one transaction. */
    void publish(Series series, int count) {
        checkout.publishAll(Stream.generate(series::nextKey).limit(count).toList());
    }

    /** Waits until the consumer has every event, and the outbox has recorded that. */
    void awaitDelivery(Series series) throws InterruptedException {
        series.awaitMissing(0);
        JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
        long start = System.nanoTime();
        while (!jdbc.queryForList(outbox.pendingRows() + " LIMIT 1").isEmpty()) {
            if (System.nanoTime() - start > TestTimeout.LIMIT.toNanos()) {
                throw new IllegalStateException(contender.title() + " has not recorded its deliveries");
            }
            LockSupport.parkNanos(CHECK_INTERVAL.toNanos());
        }
    }

    @Override
    public void close() {
        context.close();
    }
}
