package io.distlock.spring;

import io.micrometer.context.ContextSnapshotFactory;
import org.springframework.util.ClassUtils;

/**
 * What a caller carries with it, such as the current span: whatever the application has registered with Micrometer's context
 * propagation. Without that library, which comes with tracing, there is nothing to take along.
 */
public final class CallerContext {

    private static final boolean PRESENT =
            ClassUtils.isPresent("io.micrometer.context.ContextSnapshotFactory", CallerContext.class.getClassLoader());

    private CallerContext() {}

    /** To be closed on the thread that has opened it. */
    public interface Scope extends AutoCloseable {

        @Override
        void close();
    }

    /** Runs the work, on whichever thread, with what this thread carries now. */
    public static Runnable of(Runnable work) {
        return PRESENT ? Propagation.FACTORY.captureAll().wrap(work) : work;
    }

    /** Puts what a context of Reactor carries on this thread, until the scope is closed. */
    public static Scope open(Object reactorContext) {
        return PRESENT ? Propagation.FACTORY.setThreadLocalsFrom(reactorContext)::close : () -> {};
    }

    /** Loaded only where the library is there. */
    private static final class Propagation {

        private static final ContextSnapshotFactory FACTORY =
                ContextSnapshotFactory.builder().build();
    }
}
