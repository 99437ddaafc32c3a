package io.distlock.txn.autoconfigure.interceptor;

import io.distlock.diagnostics.Supertypes;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.stream.BaseStream;
import org.springframework.core.ReactiveAdapterRegistry;

/** The return types whose work can continue after their method has returned. */
public final class AsyncResults {

    private static final List<Class<?>> LATER =
            List.of(CompletionStage.class, Future.class, Callable.class, BaseStream.class);
    private static final List<String> LATER_NAMES = List.of(
            "org.reactivestreams.Publisher",
            "java.util.concurrent.Flow$Publisher",
            "org.springframework.web.context.request.async.DeferredResult",
            "org.springframework.web.context.request.async.WebAsyncTask",
            "org.springframework.web.servlet.mvc.method.annotation.ResponseBodyEmitter",
            "org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody");

    private AsyncResults() {}

    public static boolean includes(Class<?> type) {
        return LATER.stream().anyMatch(later -> later.isAssignableFrom(type))
                || Supertypes.include(type, LATER_NAMES::contains)
                || ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) != null;
    }
}
