package io.distlock.lock.redis;

import io.distlock.concurrent.Stages;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.redis.LuaScript.ScriptCall;
import io.distlock.lock.redis.RedisConnections.NodeConnection;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisCommandTimeoutException;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisNoScriptException;
import io.netty.util.Timeout;
import io.netty.util.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Sends the commands of a store. Each call of the store ends within the time-out, described by its name if it fails, and a connection on
 * which nothing is heard any more is opened anew. Thread-safe.
 */
final class RedisCalls {

    /** A call of the store for messages: {@code acquire of lock stock:sku-1}. */
    record CallName(String action, Object subject) {

        static CallName of(String action, LockKey key) {
            return new CallName(action, key);
        }

        @Override
        public String toString() {
            return action + (subject instanceof LockKey ? " of lock " : " of ") + subject;
        }
    }

    private final RedisConnections connections;
    private final Timer timer;
    private final Duration timeout;
    private volatile boolean closed;

    RedisCalls(RedisConnections connections, Duration timeout) {
        this.connections = connections;
        this.timer = connections.timer();
        this.timeout = timeout;
    }

    /** Runs one script, on the server that has its keys. */
    <T> CompletableFuture<T> run(CallName name, ScriptCall<T> script) {
        return run(name, call -> call.send(script));
    }

    <T> CompletableFuture<T> run(CallName name, Function<Call<T>, CompletionStage<T>> body) {
        return run(name, Duration.ZERO, body);
    }

    /**
     * Runs a call that may send several commands.
     *
     * @param extra time beyond the ordinary time-out
     */
    <T> CompletableFuture<T> run(CallName name, Duration extra, Function<Call<T>, CompletionStage<T>> body) {
        Call<T> call = new Call<>(connections, name);
        long millis = timeout.plus(extra).toMillis();
        try {
            if (closed) {
                throw new LockStoreException("The store is closed: no " + name);
            }
            Timeout alarm = timer.newTimeout(ignored -> call.expire(millis), millis, TimeUnit.MILLISECONDS);
            body.apply(call).whenComplete((value, failure) -> {
                alarm.cancel();
                end(call, value, failure);
            });
        } catch (RuntimeException e) {
            call.fail(e);
        }
        return call.result;
    }

    /** From now on every call fails at once. */
    void close() {
        closed = true;
    }

    @SuppressWarnings("NullAway") // without a failure there is a value, or Void
    private static <T> void end(Call<T> call, T value, Throwable failure) {
        if (failure == null) {
            call.succeed(value);
        } else {
            call.fail(failure);
        }
    }

    /**
     * One call under way: its result and the commands that were sent for it. When its time is over, the commands are cancelled, so that a
     * reconnection does not send them again when nobody expects them any more. Thread-safe.
     */
    static final class Call<T> {

        private final RedisConnections connections;
        private final CallName name;
        private final CompletableFuture<T> result = new CompletableFuture<>();
        private final List<Sent> sent = new ArrayList<>(2); // guarded by itself
        private volatile boolean over;

        private Call(RedisConnections connections, CallName name) {
            this.connections = connections;
            this.name = name;
        }

        /** Runs a script on the server that has its keys. */
        <R> CompletionStage<R> send(ScriptCall<R> script) {
            return connections.commands(script.routingKey()).thenCompose(node -> send(node, script, () -> {}));
        }

        /**
         * Runs a script, through the connection's queue if it has one.
         *
         * @param behind runs right after each command that carries the script
         */
        <R> CompletionStage<R> send(NodeConnection node, ScriptCall<R> script, Runnable behind) {
            ScriptQueue queue = node.queue();
            if (queue == null) {
                return sendNow(node, script, behind).thenApply(script.reader());
            }
            requireTime();
            CompletableFuture<Object> reply = new CompletableFuture<>();
            CompletionStage<R> read = reply.thenApply(script.reader());
            queue.add(new QueuedScript(this, script, behind, reply));
            return read;
        }

        /** Sends a script by its digest; one that the server does not know, after a restart or a failover, is sent again in full. */
        CompletionStage<Object> sendNow(NodeConnection node, ScriptCall<?> script, Runnable behind) {
            requireTime();
            RedisFuture<Object> known =
                    node.commands().evalsha(script.script().sha(), script.type(), script.keys(), script.args());
            behind.run();
            return track(node, known).exceptionallyCompose(failure -> {
                if (!(Stages.cause(failure) instanceof RedisNoScriptException)) {
                    return CompletableFuture.failedFuture(failure);
                }
                requireTime();
                RedisFuture<Object> whole =
                        node.commands().eval(script.script().text(), script.type(), script.keys(), script.args());
                behind.run();
                return track(node, whole);
            });
        }

        /**
         * Keeps a command that was sent for this call.
         *
         * @throws CancellationException if the time of the call is over; see {@link #requireTime()}
         */
        <R> CompletionStage<R> track(NodeConnection node, RedisFuture<R> command) {
            synchronized (sent) {
                if (!over) {
                    sent.add(new Sent(node, node.heard().get(), command));
                    return command;
                }
            }
            command.cancel(true);
            return command;
        }

        CallName name() {
            return name;
        }

        /** Whether the call has failed or timed out, so that nothing more may be sent for it. */
        boolean isOver() {
            return over;
        }

        /** To be called before something is sent: what comes too late must not be sent at all. */
        void requireTime() {
            if (over) {
                throw new CancellationException("The timeout expired before " + name + " was sent");
            }
        }

        private void succeed(T value) {
            commands().forEach(Sent::noteAnswer);
            result.complete(value);
        }

        private void fail(Throwable failure) {
            over = true;
            if (!result.isDone()) {
                List<Sent> commands = commands();
                commands.forEach(Sent::noteAnswer);
                commands.forEach(Sent::reconnectIfUseless);
                result.completeExceptionally(RedisFailures.describe(name, failure));
            }
        }

        /** Ends the call at its time-out, if it has not ended before. */
        private void expire(long afterMillis) {
            synchronized (sent) { // nothing is added after it
                over = true;
            }
            boolean expired = result.completeExceptionally(
                    new LockStoreException("Redis did not respond to %s within %d ms; whether it took effect is unknown"
                            .formatted(name, afterMillis)));
            if (expired) {
                List<Sent> commands = commands();
                commands.forEach(Sent::noteAnswer);
                // all of them before the first reconnection, which would send them again
                List<Sent> cancelled = commands.stream()
                        .filter(one -> one.command().cancel(true))
                        .toList();
                cancelled.forEach(Sent::reconnectIfSilent);
            }
        }

        private List<Sent> commands() {
            synchronized (sent) {
                return List.copyOf(sent);
            }
        }
    }

    /**
     * A command that was sent. The kernel notices a half-open connection only after minutes, and a lease must outlive it: where a command
     * has no answer, and nothing else was heard from that server since it was sent, the connection is opened anew.
     */
    private record Sent(NodeConnection node, long heardBefore, RedisFuture<?> command) {

        void noteAnswer() {
            if (command.isDone() && failure().map(Sent::isAnswer).orElse(true)) {
                node.heard().incrementAndGet();
            }
        }

        /** After a failure: the client itself may have given up a command, or the server may be no master any more. */
        void reconnectIfUseless() {
            failure().ifPresent(failure -> {
                if (failure instanceof RedisCommandTimeoutException) {
                    reconnectIfSilent();
                } else if (RedisFailures.isReadOnly(failure)) {
                    node.reconnect().run();
                }
            });
        }

        void reconnectIfSilent() {
            node.endIfSilentSince(heardBefore);
        }

        private Optional<Throwable> failure() {
            CompletableFuture<?> outcome = command.toCompletableFuture();
            return outcome.isCompletedExceptionally()
                    ? outcome.<Optional<Throwable>>handle((answer, failure) -> Optional.of(failure))
                            .join()
                    : Optional.empty();
        }

        private static boolean isAnswer(Throwable failure) {
            return failure instanceof RedisCommandExecutionException;
        }
    }
}
