package io.distlock.txn.autoconfigure.interceptor;

import io.distlock.spring.KotlinResults;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;

/** Checks that a method can be intercepted and has finished its work when it returns. */
final class MethodRules {

    private MethodRules() {}

    /** @throws DistributedTransactionConfigurationException if the method cannot work */
    static void check(Method method, Class<?> targetClass) {
        if (Modifier.isPrivate(method.getModifiers()) || Modifier.isStatic(method.getModifiers())) {
            throw neverIntercepted(
                    method,
                    Modifier.isPrivate(method.getModifiers()) ? "private" : "static",
                    "Make it a public method of the bean.");
        }
        if (Modifier.isFinal(method.getModifiers()) && !isOfInterface(method, targetClass)) {
            throw neverIntercepted(method, "final", "Remove final from it.");
        }
        if (Modifier.isFinal(targetClass.getModifiers()) && targetClass.getInterfaces().length == 0) {
            throw neverIntercepted(
                    method, "in a final class", "Remove final from the class; a record is always final.");
        }
        if (KotlinResults.isSuspending(method)) {
            throw boundToThread(method, "it is a suspend function");
        }
        if (AsyncResults.includes(method.getReturnType())
                && method.getReturnType().getName().equals(KotlinResults.FLOW)) {
            throw boundToThread(method, "it returns a Flow");
        }
        if (returnsFuture(method) && isAsync(method, targetClass)) {
            return; // the interceptor checks that the future is complete
        }
        if (AsyncResults.includes(method.getReturnType())) {
            throw goesOnAfterReturn(
                    method, "it returns " + method.getReturnType().getName());
        }
    }

    /** The types that {@code @Async} can return. */
    static boolean returnsFuture(Method method) {
        return method.getReturnType() == Future.class || method.getReturnType() == CompletableFuture.class;
    }

    private static boolean isAsync(Method method, Class<?> targetClass) {
        return AnnotatedElementUtils.hasAnnotation(method, Async.class)
                || AnnotatedElementUtils.hasAnnotation(targetClass, Async.class);
    }

    static DistributedTransactionConfigurationException neverIntercepted(Method method, String what, String action) {
        return new DistributedTransactionConfigurationException(
                method,
                "it is %s, so a proxy cannot intercept it and it would run without its transaction".formatted(what),
                action);
    }

    private static DistributedTransactionConfigurationException goesOnAfterReturn(Method method, String what) {
        return new DistributedTransactionConfigurationException(
                method,
                what + ", so its work would continue after the transaction has ended",
                "Return the result itself, or add @Async and return a completed CompletableFuture.");
    }

    private static DistributedTransactionConfigurationException boundToThread(Method method, String what) {
        return new DistributedTransactionConfigurationException(
                method,
                what
                        + ", but a transaction is bound to its thread, so its work would continue after the transaction has ended",
                "Annotate a blocking function that returns the result, and call it in withContext(Dispatchers.IO).");
    }

    private static boolean isOfInterface(Method method, Class<?> targetClass) {
        return Stream.of(ClassUtils.getAllInterfacesForClass(targetClass))
                .anyMatch(type -> ClassUtils.hasMethod(type, method.getName(), method.getParameterTypes()));
    }
}
