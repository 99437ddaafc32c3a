package io.distlock.concurrent;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * The context class loader of all background work, through which applications and drivers find their resources. Inheriting it is not
 * enough: any thread can make a pool grow, and the JDK's own threads cannot see into an executable jar. Immutable.
 */
public record ApplicationLoader(ClassLoader classLoader) {

    /**
     * This thread's context class loader, or distlock's own if that is a descendant. Call it when a component is created.
     *
     * <p>The loader of Spring Boot's embedded Tomcat is replaced with its parent, the application's. Tomcat stops before the beans are
     * destroyed, and reports each thread that has its loader as a leak. It is kept if the application has enabled JNDI, whose lookups need it.
     */
    public static ApplicationLoader current() {
        ClassLoader context = Thread.currentThread().getContextClassLoader();
        if (context != null
                && context.getClass().getName().endsWith(".TomcatEmbeddedWebappClassLoader")
                && !Boolean.getBoolean("catalina.useNaming")) {
            context = context.getParent();
        }
        ClassLoader own = ApplicationLoader.class.getClassLoader();
        ClassLoader ancestor = own;
        while (ancestor != null && !ancestor.equals(context)) {
            ancestor = ancestor.getParent();
        }
        return new ApplicationLoader(context == null || ancestor != null ? own : context);
    }

    /** Gives this class loader to the threads of another factory. */
    public ThreadFactory threads(ThreadFactory factory) {
        return task -> {
            Thread thread = factory.newThread(task);
            thread.setContextClassLoader(classLoader);
            return thread;
        };
    }

    /** Runs tasks with this class loader on threads that distlock does not own. */
    public Executor on(Executor shared) {
        return task -> shared.execute(() -> run(task));
    }

    /** Runs tasks on the JDK's default executor after a delay. */
    public Executor delayed(Duration delay) {
        return on(CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS));
    }

    /** Runs tasks that do not block on the JDK's timer thread after a delay. */
    public Executor timer(Duration delay) {
        return on(CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, Runnable::run));
    }

    /** Returns the future, which the JDK's timer thread completes after the timeout. An earlier completion cancels the timer. */
    @SuppressWarnings("FutureReturnValueIgnored") // neither action throws
    public CompletableFuture<Void> completeOnTimeout(CompletableFuture<Void> future, Duration timeout) {
        CompletableFuture<Boolean> due = new CompletableFuture<>();
        due.completeOnTimeout(true, timeout.toNanos(), TimeUnit.NANOSECONDS)
                .thenRun(() -> run(() -> future.complete(null)));
        future.whenComplete((done, failure) -> due.complete(true));
        return future;
    }

    /** Runs a task with this class loader on the calling thread. */
    public void run(Runnable task) {
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        thread.setContextClassLoader(classLoader);
        try {
            task.run();
        } finally {
            thread.setContextClassLoader(previous);
        }
    }
}
