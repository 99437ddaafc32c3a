package io.distlock.lock.engine;

import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockRequest;
import io.distlock.lock.concurrent.ThreadLock;
import io.distlock.lock.concurrent.ThreadLocks;
import io.distlock.lock.memory.MemoryLockStore;
import io.distlock.lock.semaphore.DistributedSemaphore;
import io.distlock.lock.spi.LockStore;
import io.distlock.lock.spi.VersionStore;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** The process of {@link CommonPoolTests}. Prints one line per result. */
final class CommonPoolCalls {

    private static final ForkJoinPool POOL = ForkJoinPool.commonPool();

    private CommonPoolCalls() {}

    public static void main(String[] arguments) {
        MemoryLockStore store = MemoryLockStore.create();
        LockEngine slow = LockEngine.start(slow(LockStore.class, store));
        VersionEngine versions =
                VersionEngine.create(slow(VersionStore.class, store.versions().orElseThrow()));
        ThreadLock threadLock = ThreadLocks.of(slow).get(request("thread"));

        countOtherTasks("acquire", () -> slow.acquire(request("acquire")));
        countOtherTasks("release", slow.acquire(request("release"))::release);
        countOtherTasks("close", slow.acquire(request("close"))::close);
        countOtherTasks(
                "several keys",
                () -> slow.acquire(request("a").withKeys(List.of(LockKey.parse("a"), LockKey.parse("b")))));
        countOtherTasks("semaphore", DistributedSemaphore.create(slow, request("semaphore"), 2)::acquire);
        countOtherTasks("version", () -> versions.resource(LockKey.parse("version"), versions.defaults())
                .read(TestTimeout.LIMIT));
        countOtherTasks("ThreadLock", () -> {
            threadLock.lock();
            try {
                // Only the wait matters.
            } finally {
                threadLock.unlock();
            }
        });

        LockEngine locks = LockEngine.start(store);
        LockEngine other = LockEngine.start(store);
        LockHandle first = other.acquire(request("asynchronous holder"));
        contend("asynchronous holder", locks, 20, () -> POOL.execute(first::close));
        LockHandle second = other.acquire(request("crowd"));
        contend("crowd", locks, 400, () -> {
            System.out.println(POOL.getPoolSize() < 256 ? "crowd: spare threads left" : "crowd: no spare thread left");
            second.close();
        });
    }

    /** Queues tasks on a worker, which then makes the call. Other workers stall on the first task that they steal. */
    private static void countOtherTasks(String name, Runnable call) {
        AtomicInteger count = new AtomicInteger();
        CountDownLatch returned = new CountDownLatch(1);
        CompletableFuture.runAsync(() -> {
                    Thread caller = Thread.currentThread();
                    for (int i = 0; i < 20; i++) {
                        var unused = CompletableFuture.runAsync(() -> {
                            if (!Thread.currentThread().equals(caller)) {
                                stall(returned);
                            } else if (returned.getCount() > 0) {
                                count.incrementAndGet();
                            }
                        });
                    }
                    try {
                        call.run();
                    } finally {
                        returned.countDown();
                    }
                })
                .join();
        System.out.println(name + ": " + count + " other tasks");
    }

    private static void stall(CountDownLatch until) {
        try {
            until.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Lets the holder release its lock when all threads of the pool are blocked. */
    private static void contend(String name, LockEngine locks, int calls, Runnable release) {
        List<CompletableFuture<Boolean>> results = Stream.generate(() -> CompletableFuture.runAsync(
                                () -> locks.acquire(request(name)).close())
                        .handle((done, failure) -> failure == null))
                .limit(calls)
                .toList();
        await().atMost(TestTimeout.LIMIT).until(() -> locks.waiting() > 0 && POOL.getRunningThreadCount() == 0);
        release.run();
        System.out.println(
                name + ": " + results.stream().filter(CompletableFuture::join).count() + " succeeded");
    }

    static LockRequest request(String name) {
        return LockRequest.of(name.replace(' ', '-')).withWaitTime(TestTimeout.LIMIT);
    }

    /** A store whose responses arrive after its caller has begun to wait. */
    private static <T> T slow(Class<T> type, T store) {
        Executor later = CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS, Runnable::run);
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, values) -> {
                    Object result = method.invoke(store, values);
                    return result instanceof CompletionStage<?> stage
                            ? stage.thenApplyAsync(value -> value, later)
                            : result;
                }));
    }
}
