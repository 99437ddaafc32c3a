package io.distlock.concurrent;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates the background threads of distlock, with the {@link ApplicationLoader} that was current when this factory was created. Thread-safe. */
public final class DaemonThreads implements ThreadFactory {

    private final Supplier<String> names;
    private final boolean inheritsThreadLocals;
    private final ClassLoader classLoader;

    private DaemonThreads(Supplier<String> names, boolean inheritsThreadLocals, ClassLoader classLoader) {
        this.names = names;
        this.inheritsThreadLocals = inheritsThreadLocals;
        this.classLoader = classLoader;
    }

    /** All threads have this name. */
    public static DaemonThreads named(String name) {
        return new DaemonThreads(() -> name, true, ApplicationLoader.current().classLoader());
    }

    /** Each thread has this prefix and a number, starting at 1. */
    public static DaemonThreads numbered(String prefix) {
        AtomicInteger number = new AtomicInteger();
        return new DaemonThreads(
                () -> prefix + number.incrementAndGet(),
                true,
                ApplicationLoader.current().classLoader());
    }

    /** For threads that use a data source, which an inherited tenant would route to that tenant's database. */
    public DaemonThreads withoutThreadLocals() {
        return new DaemonThreads(names, false, classLoader);
    }

    /** For a factory that a request may create, and whose owner knows the application's class loader. Null changes nothing. */
    public DaemonThreads withClassLoader(@Nullable ClassLoader loader) {
        return new DaemonThreads(names, inheritsThreadLocals, loader == null ? classLoader : loader);
    }

    @Override
    public Thread newThread(Runnable task) {
        Thread thread = new Thread(null, task, names.get(), 0, inheritsThreadLocals);
        thread.setDaemon(true);
        thread.setContextClassLoader(classLoader);
        return thread;
    }
}
