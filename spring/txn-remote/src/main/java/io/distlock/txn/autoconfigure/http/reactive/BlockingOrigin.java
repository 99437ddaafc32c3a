package io.distlock.txn.autoconfigure.http.reactive;

import io.distlock.txn.autoconfigure.http.BranchCaller;
import io.distlock.txn.autoconfigure.http.CallOrigin;
import io.micrometer.context.ContextRegistry;
import io.micrometer.context.ThreadLocalAccessor;
import org.jspecify.annotations.Nullable;

/**
 * Lets {@code block()} put the transaction of its thread into the Reactor context. It never restores the value on a thread, because
 * schedulers and task decorators would then pass the transaction to background work. Thread-safe.
 */
final class BlockingOrigin implements ThreadLocalAccessor<CallOrigin>, AutoCloseable {

    private final BranchCaller caller;
    private final String key;

    private BlockingOrigin(BranchCaller caller) {
        this.caller = caller;
        this.key = keyOf(caller);
    }

    static BlockingOrigin register(BranchCaller caller) {
        BlockingOrigin accessor = new BlockingOrigin(caller);
        ContextRegistry.getInstance().registerThreadLocalAccessor(accessor);
        return accessor;
    }

    /** The registry belongs to the JVM, so each application context has a key of its own. */
    static String keyOf(BranchCaller caller) {
        return "distlock.origin." + System.identityHashCode(caller);
    }

    @Override
    public String key() {
        return key;
    }

    @Override
    public @Nullable CallOrigin getValue() {
        return caller.origin().orElse(null);
    }

    @Override
    public void setValue(CallOrigin value) {}

    @Override
    public void setValue() {}

    @Override
    public void close() {
        ContextRegistry.getInstance().removeThreadLocalAccessor(key);
    }
}
