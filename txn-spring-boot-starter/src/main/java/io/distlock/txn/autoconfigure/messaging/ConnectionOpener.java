package io.distlock.txn.autoconfigure.messaging;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Connects to a broker on a new thread, which inherits neither the thread locals nor the class loader of a request. Immutable. */
record ConnectionOpener(@Nullable ClassLoader classLoader) implements Executor {

    @Override
    public void execute(Runnable task) {
        Thread thread = new Thread(null, task, "distlock-txn-messages-producer", 0, false);
        thread.setContextClassLoader(classLoader);
        thread.setDaemon(true);
        thread.start();
    }
}
