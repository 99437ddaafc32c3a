package io.distlock.benchmarks.aged;

import io.distlock.txn.messaging.LocalMessages;
import io.distlock.txn.messaging.MessageParticipant;
import io.distlock.txn.messaging.MessageRelay;
import io.distlock.txn.messaging.MessageSender;
import io.distlock.txn.messaging.MessageTable;
import io.distlock.txn.messaging.MessageTables;
import io.distlock.txn.messaging.StoredMessage;
import io.distlock.txn.tcc.LocalTransactions;
import io.distlock.txn.tcc.OutboxTable;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** One application's relay and monitors, with the starter's default intervals. Confined to one thread. */
final class Instance {

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String PAYLOAD = "x".repeat(200);

    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(4);
    private final SecureRandom random = new SecureRandom();
    private final LocalTransactions transactions;
    private final MessageRelay relay;
    private final MessageParticipant participant;
    private final MessageRelay.Run run;

    Instance(Database database, boolean isOrdered, MessageSender broker) {
        transactions = database.transactions();
        MessageTables tables = new MessageTables(
                new OutboxTable("messages", transactions, TIMEOUT),
                new MessageTable("messages", database.singleStatements(), TIMEOUT, isOrdered));
        relay = new MessageRelay("shop", tables, broker, RETRY_INTERVAL, System::nanoTime, random);
        participant = new MessageParticipant(tables, relay);
        run = relay.start(threads, threads);
    }

    void start() {
        threads.execute(run);
        var unusedMonitor = threads.scheduleWithFixedDelay(
                relay::monitor, 0, relay.monitorInterval().toMillis(), TimeUnit.MILLISECONDS);
        var unusedGuard = threads.scheduleWithFixedDelay(
                relay::guardLease, 0, MessageRelay.GUARD_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Commits one message in a plain transaction. */
    void commit(int key, int number) throws Exception {
        Map<String, String> fields =
                Map.of(StoredMessage.KEY, "order-" + key, Arrivals.NUMBER, Integer.toString(number), "value", PAYLOAD);
        LocalMessages messages = participant.local(UnaryOperator.identity(), random);
        transactions.inTransaction(connection -> {
            String added = messages.add(id -> new StoredMessage(id, "kafka", "template", "orders", fields));
            messages.write(connection);
            return added;
        });
        messages.committed();
    }

    void stop() throws InterruptedException {
        run.stop();
        threads.shutdown();
        if (!threads.awaitTermination(1, TimeUnit.MINUTES)) {
            throw new IllegalStateException("The relay has not stopped");
        }
    }
}
