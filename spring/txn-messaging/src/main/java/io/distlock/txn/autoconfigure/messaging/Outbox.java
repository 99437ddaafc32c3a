package io.distlock.txn.autoconfigure.messaging;

import io.distlock.concurrent.DaemonThreads;
import io.distlock.concurrent.ThreadPools;
import io.distlock.diagnostics.Problems;
import io.distlock.txn.autoconfigure.HealthDetails;
import io.distlock.txn.autoconfigure.ParticipantSource;
import io.distlock.txn.messaging.LocalMessages;
import io.distlock.txn.messaging.MessageParticipant;
import io.distlock.txn.messaging.MessageRelay;
import io.distlock.txn.messaging.MessageSender;
import io.distlock.txn.messaging.MessageTables;
import io.distlock.txn.messaging.StoredMessage;
import io.distlock.txn.spi.TransactionParticipant;
import io.distlock.txn.tcc.OutboxTable;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;
import org.springframework.util.function.SingletonSupplier;

/** The message participant and its relay, whose threads run while the application does. Thread-safe. */
final class Outbox implements ParticipantSource, HealthDetails, SmartLifecycle {

    /** Stops after the transaction engines, which still commit messages, and before the broker connections. */
    private static final int PHASE = Integer.MAX_VALUE / 4;

    private static final int THREADS_MAX = 128;
    private static final int SERVICE_NAME_LENGTH_MAX = 46;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final MessageRelay relay;
    private final MessageParticipant participant;
    private final boolean isOrdered;
    private final SingletonSupplier<MessageParticipant> prepared;
    private final SecureRandom random = new SecureRandom();
    private volatile @Nullable Threads threads;

    private record Threads(MessageRelay.Run run, Thread relay, List<ThreadPoolExecutor> pools) {}

    /** @param schema prepares the tables; runs once, before their first use */
    Outbox(
            String instance,
            MessageTables tables,
            MessageSender sender,
            Problems problems,
            Duration retryInterval,
            Runnable schema) {
        this.relay = new MessageRelay(instance, tables, sender, retryInterval, System::nanoTime, random);
        relay.reportTo(problems);
        this.participant = new MessageParticipant(tables, relay);
        this.isOrdered = tables.messages().isOrdered();
        this.prepared = SingletonSupplier.of(() -> {
            schema.run();
            return participant;
        });
    }

    /** Includes the service, because services that share a table or a decision log must not handle each other's messages. */
    static String participantName(String application) {
        String valid = application.replaceAll("[^A-Za-z0-9._-]", "_");
        if (valid.equals(application) && valid.length() <= SERVICE_NAME_LENGTH_MAX) {
            return application.isEmpty() ? "messages" : "messages:" + application;
        }
        return "messages:%s-%08x"
                .formatted(
                        valid.substring(0, Math.min(valid.length(), SERVICE_NAME_LENGTH_MAX)), application.hashCode());
    }

    MessageParticipant participant() {
        return participant;
    }

    boolean isOrdered() {
        return isOrdered;
    }

    /** Creates or checks the tables, unless that has been done. */
    void prepare() {
        prepared.obtain();
    }

    /** @param qualifier returns the name by which the transaction's connection reaches a table */
    LocalMessages localMessages(UnaryOperator<String> qualifier) {
        return participant.local(qualifier, random);
    }

    /** Stores a message through the relay's connections, and returns its id. */
    String storeAlone(Function<String, StoredMessage> serializer) throws Exception {
        return prepared.obtain().storeAlone(serializer, random);
    }

    OutboxTable.Backlog backlog() {
        return relay.backlog();
    }

    @Override
    public Collection<? extends TransactionParticipant> participants() {
        return List.of(prepared.obtain());
    }

    @Override
    public Map<String, Object> details() {
        OutboxTable.Backlog backlog = relay.backlog();
        Map<String, Object> messages = new LinkedHashMap<>();
        messages.put("pending", backlog.size());
        messages.put("oldestPending", backlog.age().toString());
        if (backlog.isCapped()) {
            messages.put("capped", true);
        }
        return Map.of("messages", messages);
    }

    @Override
    public int getPhase() {
        return PHASE;
    }

    @Override
    public void start() {
        prepare();
        Duration idle = Duration.ofMinutes(1);
        ThreadPoolExecutor senders = ThreadPools.shrinking(THREADS_MAX, idle, named("distlock-txn-messages-"));
        ThreadPoolExecutor sweeps = ThreadPools.shrinking(1, idle, named("distlock-txn-messages-sweep-"));
        ScheduledThreadPoolExecutor monitors =
                new ScheduledThreadPoolExecutor(2, named("distlock-txn-messages-monitor-"));
        MessageRelay.Run run = relay.start(senders, sweeps);
        Thread thread = named("distlock-txn-messages-relay-").newThread(run);
        threads = new Threads(run, thread, List.of(monitors, senders, sweeps));
        thread.start();
        var unusedMonitor = monitors.scheduleWithFixedDelay(
                relay::monitor, 0, relay.monitorInterval().toMillis(), TimeUnit.MILLISECONDS);
        var unusedGuard = monitors.scheduleWithFixedDelay(
                relay::guardLease, 0, MessageRelay.GUARD_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** What is not delivered in time stays in the table for another instance. */
    @Override
    public void stop() {
        Threads running = threads;
        if (running == null) {
            return;
        }
        running.run().stop();
        try {
            running.relay().join(STOP_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        threads = null;
        running.relay().interrupt();
        running.pools().forEach(ThreadPoolExecutor::shutdownNow);
    }

    @Override
    public boolean isRunning() {
        return threads != null;
    }

    /** The threads do not inherit the thread locals of the request that happens to start them. */
    private static ThreadFactory named(String prefix) {

        return DaemonThreads.numbered(prefix).withoutThreadLocals();
    }
}
