package io.distlock.txn.autoconfigure.http.reactive;

import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilterChain;
import reactor.core.Fuseable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.ContextView;

/**
 * The thread to which the transaction of an incoming call is bound. Thread-safe.
 *
 * <p>Spring invokes a handler on the thread that delivers its last argument, and has no hook in between. The request therefore returns to
 * this thread after the last filter, and after each asynchronous source of arguments that the exchange offers.
 */
final class BranchThread {

    private static final String ATTRIBUTE = BranchThread.class.getName();
    private static final int TASKS_MAX = 100;
    private static final Runnable WAKE_UP = () -> {};

    private final Thread thread = Thread.currentThread();
    private final BlockingQueue<Runnable> tasks = new ArrayBlockingQueue<>(TASKS_MAX);
    private final Scheduler scheduler = Schedulers.fromExecutor(this::execute);
    private volatile boolean isClosed;
    private volatile boolean hasCompletedElsewhere;

    /** Assigns the current thread to an exchange. The caller puts the result into the Reactor context, under this class. */
    static BranchThread of(ServerWebExchange exchange) {
        BranchThread mine = new BranchThread();
        exchange.getAttributes().put(ATTRIBUTE, mine);
        return mine;
    }

    /** Continues the chain on the thread of the exchange, if it has one. */
    static Mono<Void> dispatch(ServerWebExchange exchange, WebFilterChain chain) {
        BranchThread own = exchange.getAttribute(ATTRIBUTE);
        if (own == null) {
            return chain.filter(exchange);
        }
        Mono<Void> handling = chain.filter(withReturningPrincipal(exchange))
                .doOnTerminate(() -> own.hasCompletedElsewhere = !own.isCurrent());
        return Mono.defer(() -> own.isCurrent() ? handling : handling.subscribeOn(own.scheduler));
    }

    /** The filters supply the principal, so only the last one can decorate it. A constant changes no thread. */
    private static ServerWebExchange withReturningPrincipal(ServerWebExchange exchange) {
        return exchange.getPrincipal() instanceof Fuseable.ScalarCallable
                ? exchange
                : exchange.mutate()
                        .principal(returning(exchange.getPrincipal()))
                        .build();
    }

    /**
     * Returns a publisher that signals on the branch's thread if the request's own pipeline subscribes from there. A handler that calls
     * {@code block()} subscribes without the request's context, so it does not wait for its own thread.
     */
    static <T> Mono<T> returning(Mono<T> source) {
        return Mono.deferContextual(context -> source.publishOn(schedulerFor(context)));
    }

    /** See {@link #returning(Mono)}. */
    static <T> Flux<T> returning(Flux<T> source) {
        return Flux.deferContextual(context -> source.publishOn(schedulerFor(context)));
    }

    private static Scheduler schedulerFor(ContextView context) {
        return context.<BranchThread>getOrEmpty(BranchThread.class)
                .filter(BranchThread::isCurrent)
                .map(own -> own.scheduler)
                .orElseGet(Schedulers::immediate);
    }

    /** Runs the tasks that other threads hand back, until the request has been handled. */
    void workUntil(CompletableFuture<?> handled, Supplier<Duration> remaining)
            throws InterruptedException, TimeoutException {
        // Wakes this thread. If the queue is full, another task does.
        handled.whenComplete((done, failure) -> tasks.offer(WAKE_UP));
        while (!handled.isDone()) {
            Runnable task = tasks.poll(remaining.get().toNanos(), TimeUnit.NANOSECONDS);
            if (task == null) {
                throw new TimeoutException("The call was not handled before its transaction had to end");
            }
            task.run();
        }
    }

    /** Whether the handler's result has completed or failed on another thread. */
    boolean hasCompletedElsewhere() {
        return hasCompletedElsewhere;
    }

    /** Stops accepting tasks. Those of work that outlives the request run on other threads. */
    void close() {
        isClosed = true;
        handOver();
    }

    private void execute(Runnable task) {
        if (isCurrent()) {
            task.run();
        } else if (!tasks.offer(task)) {
            throw new RejectedExecutionException("Too many tasks wait for the thread that works on this call");
        } else if (isClosed) {
            handOver();
        }
    }

    private void handOver() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            if (task != WAKE_UP) {
                Schedulers.boundedElastic().schedule(task);
            }
        }
    }

    private boolean isCurrent() {
        return Thread.currentThread() == thread && !isClosed;
    }
}
