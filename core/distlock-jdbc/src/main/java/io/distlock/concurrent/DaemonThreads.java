package io.distlock.concurrent;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates the background threads of distlock. Thread-safe. */
public final class DaemonThreads implements ThreadFactory {

    private final Supplier<String> names;
    private final boolean inheritsThreadLocals;
    private final @Nullable ClassLoader classLoader;

    private DaemonThreads(Supplier<String> names, boolean inheritsThreadLocals, @Nullable ClassLoader classLoader) {
        this.names = names;
        this.inheritsThreadLocals = inheritsThreadLocals;
        this.classLoader = classLoader;
    }

    /** All threads have this name. */
    public static DaemonThreads named(String name) {
        return new DaemonThreads(() -> name, true, null);
    }

    /** Each thread has this prefix and a number, starting at 1. */
    public static DaemonThreads numbered(String prefix) {
        AtomicInteger number = new AtomicInteger();
        return new DaemonThreads(() -> prefix + number.incrementAndGet(), true, null);
    }

    /** For threads that use a data source, which an inherited tenant would route to that tenant's database. */
    public DaemonThreads withoutThreadLocals() {
        return new DaemonThreads(names, false, classLoader);
    }

    /** Replaces the context class loader of the creating thread, unless the argument is null. */
    public DaemonThreads withClassLoader(@Nullable ClassLoader loader) {
        return new DaemonThreads(names, inheritsThreadLocals, loader);
    }

    @Override
    public Thread newThread(Runnable task) {
        Thread thread = new Thread(null, task, names.get(), 0, inheritsThreadLocals);
        thread.setDaemon(true);
        if (classLoader != null) {
            thread.setContextClassLoader(classLoader);
        }
        return thread;
    }
}
