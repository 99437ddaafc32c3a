package io.distlock.txn.autoconfigure.messaging;

import io.distlock.concurrent.DaemonThreads;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Connects to a broker on a new thread, which inherits neither the thread locals nor the class loader of a request. Immutable. */
record ConnectionOpener(@Nullable ClassLoader classLoader) implements Executor {

    @Override
    public void execute(Runnable task) {
        DaemonThreads.named("distlock-txn-messages-producer")
                .withoutThreadLocals()
                .withClassLoader(classLoader)
                .newThread(task)
                .start();
    }
}
