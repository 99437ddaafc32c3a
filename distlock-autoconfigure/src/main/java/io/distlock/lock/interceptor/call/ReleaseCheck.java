package io.distlock.lock.interceptor.call;

import io.distlock.diagnostics.Detail;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.interceptor.operation.ReturnKind;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Supplier;
import java.util.stream.BaseStream;
import org.jspecify.annotations.Nullable;

/** Warns of a lock that ends earlier than its caller probably expects. Thread-safe. */
record ReleaseCheck(Supplier<Problems> problems) {

    private static final ClassValue<Boolean> IS_LAZY = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            // A stream usually has its data already.
            return ReturnKind.isLazy(type) && !BaseStream.class.isAssignableFrom(type);
        }
    };

    void released(String name, @Nullable Object result) {
        if (result != null && isUnfinished(result)) {
            problems.get()
                    .warn(
                            LockProblem.UNFINISHED_RESULT,
                            name,
                            new Detail(result.getClass().getName()));
        }
    }

    private static boolean isUnfinished(Object result) {
        try {
            return result instanceof Future<?> future
                    ? !(future instanceof ScheduledFuture) && !future.isDone()
                    : IS_LAZY.get(result.getClass());
        } catch (RuntimeException | LinkageError unknown) { // a minimal CompletionStage does not support isDone
            return false;
        }
    }
}
