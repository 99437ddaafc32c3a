package io.distlock.lock.interceptor.operation;

import io.distlock.lock.engine.ActionResults;
import io.distlock.spring.KotlinResults;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.stream.BaseStream;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/** How a method says that its work has ended: by returning, or through what it returned. */
public enum ReturnKind {
    PLAIN,
    STAGE,
    MONO,
    FLUX,
    SUSPEND,
    /** A Kotlin function that returns a {@code Flow} and does not suspend. */
    FLOW,
    SUSPEND_FLOW;

    private static final List<Class<?>> LAZY = List.of(Future.class, BaseStream.class);
    private static final Set<String> WRAPPERS = Set.of(
            "org.springframework.http.HttpEntity",
            "reactor.core.publisher.Mono",
            CompletableFuture.class.getName(),
            CompletionStage.class.getName(),
            Optional.class.getName());
    private static final boolean COROUTINES_REACTOR =
            ClassUtils.isPresent("kotlinx.coroutines.reactor.MonoKt", ReturnKind.class.getClassLoader());

    /** The kind of this method, or empty if its work goes on in a way that the lock cannot follow. */
    public static Optional<ReturnKind> of(Method method, Class<?> targetClass) {
        ResolvableType returned = KotlinResults.resultType(method, targetClass);
        if (KotlinResults.isSuspending(method)) {
            return of(returned.toClass())
                    .filter(kind -> kind == FLOW || (kind == PLAIN && !wrapsLateWork(returned)))
                    .map(kind -> kind == FLOW ? SUSPEND_FLOW : SUSPEND);
        }
        return of(returned.resolve(method.getReturnType())).filter(kind -> kind == FLUX || !wrapsLateWork(returned));
    }

    public boolean isFlow() {
        return this == FLOW || this == SUSPEND_FLOW;
    }

    static boolean supportsCoroutines() {
        return COROUTINES_REACTOR;
    }

    private static Optional<ReturnKind> of(Class<?> type) {
        if (type == CompletableFuture.class || type == CompletionStage.class) {
            return Optional.of(STAGE);
        }
        // by name: Reactor is optional
        switch (type.getName()) {
            case "reactor.core.publisher.Mono":
                return Optional.of(MONO);
            case "reactor.core.publisher.Flux":
                return Optional.of(FLUX);
            case KotlinResults.FLOW:
                return Optional.of(COROUTINES_REACTOR ? FLOW : PLAIN); // KotlinResults reports the latter
            default:
                return isLazy(type) ? Optional.empty() : Optional.of(PLAIN);
        }
    }

    /** Whether it is there before its content is, as a response whose body is streamed. */
    private static boolean wrapsLateWork(ResolvableType type) {
        for (ResolvableType current = type; current != ResolvableType.NONE; current = current.getSuperType()) {
            Class<?> raw = current.resolve();
            if (raw != null && WRAPPERS.contains(raw.getName())) {
                ResolvableType content = current.getGeneric();
                return !of(content.toClass()).equals(Optional.of(PLAIN)) || wrapsLateWork(content);
            }
        }
        return false;
    }

    /** Whether a result of this type can do its work after it was returned. */
    private static boolean isLazy(Class<?> type) {
        return CompletionStage.class.isAssignableFrom(type)
                || LAZY.stream().anyMatch(lazy -> lazy.isAssignableFrom(type))
                || (ActionResults.isLazy(type) && !type.getName().startsWith("kotlinx.")) // see KotlinResults
                || ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) != null;
    }
}
