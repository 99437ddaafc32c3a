package io.distlock.lock.interceptor.operation;

import io.distlock.lock.OnBusy;
import io.distlock.spring.KotlinResults;
import io.distlock.spring.proxy.InterceptionRules;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.Set;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.util.ClassUtils;

/** What a method must be so that its lock can be taken and held for as long as it works. */
public final class MethodRules {

    public static final InterceptionRules INTERCEPTION =
            new InterceptionRules("lock", DistributedLockConfigurationException::new);

    /** Results of suspending functions that have an empty value. */
    private static final Set<String> SKIPPABLE = Set.of("kotlin.Unit", KotlinResults.FLOW, Optional.class.getName());

    private MethodRules() {}

    public static ReturnKind check(Method method, Class<?> targetClass, OnBusy onBusy) {
        INTERCEPTION.checkDeclaration(method, targetClass);
        Class<?> returnType = method.getReturnType();
        if (onBusy == OnBusy.SKIP && returnType.isPrimitive() && returnType != void.class) {
            throw new DistributedLockConfigurationException(
                    method,
                    "onBusy is SKIP, but a method that returns %s cannot return nothing".formatted(returnType),
                    "Return %s or an Optional, or use THROW or FALLBACK."
                            .formatted(ClassUtils.resolvePrimitiveIfNecessary(returnType)
                                    .getSimpleName()));
        }
        if (KotlinResults.isSuspending(method)) {
            checkSuspending(method, targetClass, onBusy);
        }
        return ReturnKind.of(method, targetClass).orElseThrow(() -> goesOnAfterReturn(method, targetClass));
    }

    private static void checkSuspending(Method method, Class<?> targetClass, OnBusy onBusy) {
        if (!ReturnKind.supportsCoroutines() || !KotlinDetector.isKotlinReflectPresent()) {
            throw new DistributedLockConfigurationException(
                    method,
                    "it is a suspend function, which Spring cannot intercept without kotlinx-coroutines-reactor and kotlin-reflect",
                    "Add the dependencies org.jetbrains.kotlinx:kotlinx-coroutines-reactor and org.jetbrains.kotlin:kotlin-reflect.");
        }
        Class<?> result = KotlinResults.resultType(method, targetClass).toClass();
        if (onBusy == OnBusy.SKIP
                && !SKIPPABLE.contains(result.getName())
                && KotlinDetector.isKotlinType(method.getDeclaringClass())
                && !new MethodParameter(method, -1).isOptional()) {
            throw new DistributedLockConfigurationException(
                    method,
                    "onBusy is SKIP, but its result %s is not nullable".formatted(result.getName()),
                    "Return a nullable type or Unit, or use THROW or FALLBACK.");
        }
    }

    private static DistributedLockConfigurationException goesOnAfterReturn(Method method, Class<?> targetClass) {
        String what = "it returns " + KotlinResults.resultType(method, targetClass);
        return new DistributedLockConfigurationException(
                method,
                what + ", so its work would continue after the lock is released",
                KotlinResults.isSuspending(method)
                        ? "Await the result in the function, or return a Flow."
                        : "Return the result itself, CompletionStage, CompletableFuture, Mono or Flux.");
    }
}
