package io.distlock.benchmarks.messages;

import io.distlock.benchmarks.measure.Measurement;
import io.distlock.benchmarks.measure.Reading;
import io.distlock.benchmarks.measure.Throughput;
import io.distlock.devservers.PostgresNode;
import java.io.IOException;
import java.time.Duration;

/** A Kafka broker, and the applications of distlock and of the hand-written poller, for another benchmark. Confined to one thread. */
public final class Deliveries implements AutoCloseable {

    private final Broker broker = new Broker();
    private final Receiver receiver = new Receiver(broker);
    private final Shops shops;

    public Deliveries(PostgresNode postgres) throws Exception {
        this.shops = new Shops(postgres, broker);
    }

    /** Counts the transactions of one thread whose messages have all reached the consumer. */
    public Measurement distlock(int messagesEach) {
        return transactions(shops.withNearBroker(Contender.DISTLOCK), messagesEach);
    }

    /** As {@link #distlock}, with the hand-written poller. */
    public Measurement poller(int messagesEach) {
        return transactions(shops.withNearBroker(Contender.POLLER), messagesEach);
    }

    @Override
    public void close() throws IOException {
        receiver.close();
        broker.close();
    }

    private Measurement transactions(Shop shop, int messagesEach) {
        return new Measurement() {
            @Override
            public Reading take(Duration length) throws Exception {
                Series series = receiver.newSeries();
                long start = System.nanoTime();
                long turns = new Throughput(1, 1, (client, thread) -> shop.publish(series, messagesEach))
                        .take(length)
                        .turns();
                shop.awaitDelivery(series);
                return new Reading(turns * 1e9 / (series.lastArrivalNanos() - start), turns, 1);
            }

            @Override
            public void close() {
                shop.close();
            }
        };
    }
}
