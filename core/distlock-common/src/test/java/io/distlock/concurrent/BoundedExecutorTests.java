package io.distlock.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class BoundedExecutorTests {

    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final List<Throwable> uncaught = new CopyOnWriteArrayList<>();
    private final ExecutorService pool = BoundedExecutor.onDemand(this::newThread, Duration.ofHours(1));
    private final BoundedExecutor executor = new BoundedExecutor(pool, 1, 2);
    private final CompletableFuture<Boolean> gate = new CompletableFuture<>();

    @AfterEach
    void close() {
        gate.complete(true);
        pool.shutdownNow();
    }

    @Test
    void executorsReuseAnIdleThreadOfTheirPool() throws Exception {
        for (int i = 0; i < 50; i++) {
            new BoundedExecutor(pool, 32, 1).submit(() -> {}).get();
            while (threads.get(0).getState() != Thread.State.TIMED_WAITING) {
                Thread.onSpinWait();
            }
        }

        assertThat(threads).hasSize(1);
    }

    @Test
    void tasksBeyondTheLimitRunInOrderAndAFullQueueRejects() throws Exception {
        List<String> order = new CopyOnWriteArrayList<>();
        executor.execute(gate::join);
        executor.execute(() -> order.add("first"));
        Future<?> last = executor.submit(() -> order.add("second"));

        assertThatExceptionOfType(RejectedExecutionException.class).isThrownBy(() -> executor.execute(() -> {}));
        gate.complete(true);
        last.get();

        assertThat(order).containsExactly("first", "second");
        assertThat(threads).hasSize(1);
    }

    @Test
    void fullExecutorDelaysNoOtherOfItsPool() throws Exception {
        executor.execute(gate::join);

        assertThat(new BoundedExecutor(pool, 1, 1).submit(() -> "done").get()).isEqualTo("done");
    }

    @Test
    void failureAndInterruptOfATaskDoNotReachTheNext() throws Exception {
        executor.execute(() -> {
            gate.join();
            Thread.currentThread().interrupt();
            throw new IllegalStateException("failed");
        });
        Future<Boolean> next = executor.submit(() -> Thread.currentThread().isInterrupted());

        gate.complete(true);

        assertThat(next.get()).isFalse();
        assertThat(uncaught).singleElement().isInstanceOf(IllegalStateException.class);
    }

    @Test
    void shutdownRejectsNewTasksAndFinishesQueuedOnes() throws Exception {
        executor.execute(gate::join);
        Future<?> queued = executor.submit(() -> {});

        executor.shutdown();

        assertThatExceptionOfType(RejectedExecutionException.class).isThrownBy(() -> executor.execute(() -> {}));
        assertThat(executor.isTerminated()).isFalse();
        gate.complete(true);
        assertThat(executor.awaitTermination(1, TimeUnit.HOURS)).isTrue();
        assertThat(queued).isDone();
    }

    @Test
    void shutdownNowDropsQueuedTasks() throws Exception {
        executor.execute(gate::join);
        Future<?> queued = executor.submit(() -> {});

        assertThat(executor.shutdownNow()).hasSize(1);

        gate.complete(true);
        assertThat(executor.awaitTermination(1, TimeUnit.HOURS)).isTrue();
        assertThat(queued).isNotDone();
    }

    private Thread newThread(Runnable task) {
        Thread thread = new Thread(task);
        thread.setUncaughtExceptionHandler((failed, failure) -> uncaught.add(failure));
        threads.add(thread);
        return thread;
    }
}
