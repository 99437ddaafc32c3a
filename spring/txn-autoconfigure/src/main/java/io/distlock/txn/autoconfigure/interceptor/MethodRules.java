package io.distlock.txn.autoconfigure.interceptor;

import io.distlock.spring.KotlinResults;
import io.distlock.spring.proxy.InterceptionRules;
import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;

/** Checks that a method can be intercepted and has finished its work when it returns. */
final class MethodRules {

    static final InterceptionRules INTERCEPTION =
            new InterceptionRules("transaction", DistributedTransactionConfigurationException::new);

    private MethodRules() {}

    /** @throws DistributedTransactionConfigurationException if the method cannot work */
    static void check(Method method, Class<?> targetClass) {
        INTERCEPTION.checkDeclaration(method, targetClass);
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
}
