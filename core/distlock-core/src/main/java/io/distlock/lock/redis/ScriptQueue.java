package io.distlock.lock.redis;

import io.distlock.concurrent.Stages;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.redis.RedisConnections.NodeConnection;
import io.lettuce.core.RedisCommandExecutionException;
import io.netty.util.internal.ThreadExecutorMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the scripts of one connection from its event loop, and combines the acquires and releases that arrived since the loop's last turn
 * into {@linkplain ScriptBatch batches}. It waits neither for more calls nor for the previous batch, so a single call is not delayed.
 *
 * <p>Scripts on one lock are sent in the order of their calls. A script that the server does not know is sent twice, so the first use of
 * each script completes before the next one is sent. Only {@code SCRIPT FLUSH}, or a server that stops accepting batches, can reorder
 * the calls that are in flight at that moment.
 *
 * <p>No command covers several locks without a recent {@link KeySpaceProbe}. That includes renewals and locks that are acquired together.
 *
 * <p>Thread-safe.
 */
final class ScriptQueue {

    private static final Logger log = LoggerFactory.getLogger(ScriptQueue.class);

    /** Small batches let the server run one while the client encodes the next. With large ones, each side waits for the other. */
    private static final int BATCH_MAX = 8;

    private static final int WAITING_MAX = 100_000;
    private static final CompletableFuture<Boolean> PROCEED = CompletableFuture.completedFuture(true);

    private final NodeConnection node;
    private final KeySpaceProbe probe;
    private final KeyGroups groups;
    private final ProbeResult probed;
    private final Deque<QueuedScript> waiting = new ArrayDeque<>(); // guarded by itself
    private boolean sending; // whether a turn is scheduled, running or paused; guarded by waiting
    private @Nullable CompletableFuture<Void> drained; // guarded by waiting
    private final Deque<QueuedScript> turn = new ArrayDeque<>(); // confined to the one turn
    private final Set<String> knownScripts = ConcurrentHashMap.newKeySet();
    private volatile boolean batchRejected;
    private volatile Executor executor;

    /**
     * Creates the queue of a connection.
     *
     * @param executor runs the turns until a response reveals the event loop, which Lettuce does not expose
     * @param groups split by this queue if the keys of different locks cannot share a script
     */
    ScriptQueue(NodeConnection node, Executor executor, KeySpaceProbe probe, KeyGroups groups, ProbeResult probed) {
        this.node = node;
        this.executor = executor;
        this.probe = probe;
        this.groups = groups;
        this.probed = probed;
    }

    void add(QueuedScript script) {
        synchronized (waiting) {
            if (waiting.size() >= WAITING_MAX) {
                throw new LockStoreException("More than %d calls wait to be sent to Redis".formatted(WAITING_MAX));
            }
            waiting.add(script);
            if (sending) {
                return;
            }
            sending = true;
        }
        schedule();
    }

    /** Completes once the queue is empty, so that closing the connection does not discard a release. */
    CompletableFuture<Void> whenDrained() {
        synchronized (waiting) {
            if (!sending) {
                return CompletableFuture.completedFuture(null);
            }
            if (drained == null) {
                drained = new CompletableFuture<>();
            }
            return drained;
        }
    }

    private void schedule() {
        if (!trySchedule()) {
            runTurn(); // the client was shut down, and fails each command
        }
    }

    private boolean trySchedule() {
        try {
            executor.execute(this::runTurn);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    private void runTurn() {
        if (turn.isEmpty()) {
            synchronized (waiting) {
                turn.addAll(waiting);
                waiting.clear();
            }
        }
        while (!turn.isEmpty()) {
            CompletableFuture<Boolean> ready = sendNext();
            if (!ready.isDone()) {
                var unused = ready.thenRun(this::schedule);
                return;
            }
            if (!turn.isEmpty() && trySchedule()) {
                return; // the event loop flushes this command first
            }
        }
        endTurn();
    }

    private void endTurn() {
        boolean more;
        CompletableFuture<Void> awaited;
        synchronized (waiting) {
            more = !waiting.isEmpty();
            sending = more;
            awaited = drained;
        }
        if (more) {
            schedule();
        } else if (awaited != null) {
            awaited.complete(null);
        }
    }

    /** Sends one command. The result completes when the next one may be sent. */
    private CompletableFuture<Boolean> sendNext() {
        List<QueuedScript> next = takeNext();
        QueuedScript first = next.get(0);
        boolean alone = next.size() == 1;
        if (alone
                && (first.script().keys().length <= KeySpace.KEYS_PER_LOCK
                        || first.call().isOver())) {
            return sendAlone(first);
        }
        if (alone && groups.isSplit()) {
            return groups.isOne(first.script().keys())
                    ? sendAlone(first)
                    : reject(first, "CROSSSLOT These locks may be on different servers");
        }
        if (probed.isExpired()) {
            putBack(next);
            return probe(first);
        }
        if (probed.hasFailed() && first.script().script().equals(LuaScript.ACQUIRE_TOGETHER)) {
            return reject(
                    first,
                    RedisFailures.UNPROBED); // a proxy with an unavailable shard would grant that shard's locks again
        }
        return alone
                ? sendAlone(first)
                : observe(LuaScript.BATCH, new ScriptBatch(node, next, this::stopBatching).send());
    }

    private CompletableFuture<Boolean> sendAlone(QueuedScript queued) {
        return observe(queued.script().script(), queued.sendAlone(node));
    }

    /** Responds with an error that makes the caller send its locks separately. */
    private static CompletableFuture<Boolean> reject(QueuedScript queued, String error) {
        queued.reply().completeExceptionally(new RedisCommandExecutionException(error));
        return PROCEED;
    }

    private boolean mayBatch() {
        return !batchRejected && !groups.isSplit() && (!probed.hasFailed() || probed.isExpired());
    }

    /** The first script, and those that can share its command. A second call on a lock is left for a later command. */
    private List<QueuedScript> takeNext() {
        QueuedScript first = turn.remove();
        if (turn.isEmpty()
                || !mayBatch()
                || !ScriptBatch.accepts(first.script())
                || first.call().isOver()) {
            return List.of(first);
        }
        List<QueuedScript> taken = new ArrayList<>(List.of(first));
        List<QueuedScript> deferred = new ArrayList<>();
        Set<String> locks = new HashSet<>(Set.of(first.script().routingKey()));
        while (taken.size() < BATCH_MAX
                && deferred.size() < BATCH_MAX
                && !turn.isEmpty()
                && ScriptBatch.accepts(turn.element().script())) {
            QueuedScript script = turn.remove();
            (locks.add(script.script().routingKey()) ? taken : deferred).add(script);
        }
        putBack(deferred);
        return taken;
    }

    private void putBack(List<QueuedScript> scripts) {
        for (int i = scripts.size() - 1; i >= 0; i--) {
            turn.addFirst(scripts.get(i));
        }
    }

    /** Learns from a response that the server knows the script, and which thread serves the connection. */
    private CompletableFuture<Boolean> observe(LuaScript script, CompletionStage<?> response) {
        boolean known = knownScripts.contains(script.sha());
        CompletionStage<Boolean> observed = response.handle((reply, failure) -> {
            if (failure == null) {
                executor = Objects.requireNonNullElse(ThreadExecutorMap.currentExecutor(), executor);
                if (!known) {
                    knownScripts.add(script.sha());
                }
            }
            return true;
        });
        return known ? PROCEED : observed.toCompletableFuture();
    }

    private CompletableFuture<Boolean> probe(QueuedScript first) {
        int connection = probed.connection();
        return PROCEED.thenCompose(now -> probe.isOneServer(first.call(), node)).handle((oneServer, failure) -> {
            if (failure == null) {
                if (!oneServer) {
                    groups.splitByLock();
                    logUnbatched("a proxy distributes the keys over several servers");
                }
                probed.set(oneServer, connection);
            } else if (!first.call().isOver()) { // a timeout proves nothing, so the next batch tests again
                Throwable cause = Stages.cause(failure);
                if (RedisFailures.isCrossSlot(cause)) {
                    groups.splitBySlot();
                }
                if (!probed.hasFailed()) {
                    logUnbatched(cause.toString());
                }
                probed.set(false, connection);
            }
            return true;
        });
    }

    private void stopBatching(Throwable rejection) {
        if (RedisFailures.isCrossSlot(rejection)) {
            groups.splitBySlot();
        }
        batchRejected = true;
        logUnbatched(rejection.toString());
    }

    private static void logUnbatched(String reason) {
        log.info("Concurrent lock calls are not batched on this Redis connection: {}", reason);
    }
}
