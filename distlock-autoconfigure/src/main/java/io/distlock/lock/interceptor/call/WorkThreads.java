package io.distlock.lock.interceptor.call;

import io.distlock.concurrent.DaemonThreads;
import io.distlock.spring.CallerContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.core.task.TaskDecorator;

/**
 * Threads for work whose lock comes when its caller has gone on. The engine's own threads bring locks and renew them, so work that blocks
 * must not run there. There are as many threads as there is such work, which may wait for each other; idle ones end by themselves.
 * Thread-safe.
 */
public record WorkThreads(Executor executor, TaskDecorator context) {

    private static final Log logger = LogFactory.getLog(WorkThreads.class);
    private static final int IDLE_SECONDS_MAX = 10;

    /** @param context takes what belongs to the calling thread along */
    public static WorkThreads create(TaskDecorator context) {
        return new WorkThreads(
                new ThreadPoolExecutor(
                        0,
                        Integer.MAX_VALUE,
                        IDLE_SECONDS_MAX,
                        TimeUnit.SECONDS,
                        new SynchronousQueue<>(),
                        DaemonThreads.numbered("distlock-work-")),
                context);
    }

    /** Goes on here and now if the future is done, else on another thread, with the context of this one. */
    public void goOnAfter(CompletableFuture<?> future, Runnable next) {
        if (future.isDone()) {
            next.run();
        } else {
            Runnable inContext = context.decorate(CallerContext.of(next));
            future.whenComplete((value, failure) -> execute(inContext));
        }
    }

    public void execute(Runnable task) {
        try {
            executor.execute(task);
        } catch (OutOfMemoryError e) { // no thread is left; the lock must not stay with work that never runs
            logger.warn("No thread for work under a lock, which now holds up other locks", e);
            task.run();
        }
    }
}
