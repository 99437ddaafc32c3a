package io.distlock.txn.autoconfigure.interceptor;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.stream.BaseStream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.util.ClassUtils;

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
                || hasSupertypeIn(type, LATER_NAMES)
                || ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) != null;
    }

    private static boolean hasSupertypeIn(Class<?> type, List<String> names) {
        for (@Nullable Class<?> current = type; current != null; current = current.getSuperclass()) {
            if (names.contains(current.getName())) {
                return true;
            }
        }
        return ClassUtils.getAllInterfacesForClassAsSet(type).stream().anyMatch(i -> names.contains(i.getName()));
    }
}
