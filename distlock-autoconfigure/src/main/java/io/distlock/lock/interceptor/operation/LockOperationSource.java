package io.distlock.lock.interceptor.operation;

import io.distlock.diagnostics.Problems;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockMode;
import io.distlock.lock.LockRequest;
import io.distlock.lock.OnBusy;
import io.distlock.lock.VersionOptions;
import io.distlock.spring.KotlinResults;
import io.distlock.spring.proxy.Findings;
import io.distlock.spring.settings.DurationAttribute;
import io.distlock.spring.spel.ConditionExpression;
import io.distlock.spring.spel.ExpressionScope;
import io.distlock.spring.spel.ExpressionVariables;
import io.distlock.spring.spel.MethodExpression;
import io.distlock.spring.spel.MethodParameters;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.MethodClassKey;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringValueResolver;

/**
 * The operations of annotated methods, each made once: settings of the lock's name win over the annotation, what is left stays empty.
 * Thread-safe.
 */
public final class LockOperationSource {

    private final Function<String, LockSettings> settingsByName;
    private final StringValueResolver placeholders;
    private final BiPredicate<Method, Class<?>> beginsTransaction;
    private final ExpressionVariables variables;
    private final Problems problems;
    private final Map<MethodClassKey, LockOperation> operations = new ConcurrentHashMap<>();

    /** @param beginsTransaction whether a method of a class begins a transaction where there is none */
    public LockOperationSource(
            Function<String, LockSettings> settingsByName,
            StringValueResolver placeholders,
            BiPredicate<Method, Class<?>> beginsTransaction,
            ExpressionVariables variables,
            Problems problems) {
        this.problems = problems;
        this.settingsByName = settingsByName;
        this.placeholders = placeholders;
        this.beginsTransaction = beginsTransaction;
        this.variables = variables;
    }

    /** @throws DistributedLockConfigurationException if the method cannot be run under its lock */
    public LockOperation get(Method method, Class<?> targetClass) {
        MethodClassKey key = new MethodClassKey(method, targetClass);
        LockOperation operation = operations.get(key);
        if (operation == null) {
            // not computeIfAbsent: settings may create beans, which may come back here
            Method specific = specific(method, targetClass);
            LockOperation shared = operations.get(new MethodClassKey(specific, targetClass));
            operation = shared == null ? resolve(specific, targetClass) : shared;
            operations.put(key, operation);
        }
        return operation;
    }

    /** The method that runs; the one of the interface where the target is a JDK proxy, which has no parameter names. */
    private static Method specific(Method method, Class<?> targetClass) {
        Method specific = AopUtils.getMostSpecificMethod(method, targetClass);
        return Proxy.isProxyClass(specific.getDeclaringClass())
                ? ClassUtils.getInterfaceMethodIfPossible(specific, null)
                : specific;
    }

    private LockOperation resolve(Method method, Class<?> targetClass) {
        MergedAnnotation<DistributedLock> found = LockPointcut.annotationOf(method)
                .orElseThrow(() -> new IllegalStateException("No @DistributedLock on " + method));
        DistributedLock annotation = found.synthesize();
        ExpressionScope scope = new ExpressionScope(
                DistributedLock.class,
                method,
                MethodParameters.of(method, found.getSource()),
                variables,
                problems,
                DistributedLockConfigurationException::new);
        String name = name(method, annotation);
        LockSettings settings = settingsByName.apply(name);
        LockMode mode = settings.mode().orElse(annotation.mode());
        List<KeyExpression> keys = keys(method, annotation, mode, scope);
        ReturnKind kind = kind(method, targetClass, mode, settings.onBusy().orElse(annotation.onBusy()));
        OnBusy onBusy = settings.onBusy().orElse(annotation.onBusy());
        Optional<String> fallback =
                settings.fallbackMethod().or(() -> text(method, "fallbackMethod", annotation.fallbackMethod()));
        return new LockOperation(
                method,
                template(method, name, mode, annotation, settings),
                settings.store()
                        .or(() -> text(method, "store", annotation.store()))
                        .orElse(""),
                expression(scope, "key", annotation.key()).map(KeyExpression::new),
                keys,
                expression(scope, "condition", annotation.condition()).map(ConditionExpression::new),
                onBusy,
                onBusy == OnBusy.FALLBACK
                        ? Optional.of(FallbackMethods.find(method, targetClass, fallback))
                        : Optional.empty(),
                settings.onLost().orElse(annotation.onLost()),
                settings.release().orElse(annotation.release()),
                annotation.holdOnFailure(),
                kind,
                mode == LockMode.OPTIMISTIC
                        ? Optional.of(optimistic(method, targetClass, annotation, settings))
                        : Optional.empty());
    }

    private OptimisticRules optimistic(
            Method method, Class<?> targetClass, DistributedLock annotation, LockSettings settings) {
        try {
            return new OptimisticRules(
                    settings.maxAttempts().orElse(annotation.maxAttempts()),
                    settings.backoff()
                            .or(() -> duration(
                                    method, "backoff", annotation.backoff(), VersionOptions.defaults()::withBackoff))
                            .orElse(VersionOptions.defaults().backoff()),
                    beginsTransaction.test(method, targetClass));
        } catch (IllegalArgumentException e) {
            throw outOfRange(method, e);
        }
    }

    private String name(Method method, DistributedLock annotation) {
        Optional<String> name = text(method, "name", annotation.name());
        Optional<String> value = text(method, "value", annotation.value());
        if (name.isPresent() && value.isPresent() && !name.equals(value)) {
            throw new DistributedLockConfigurationException(
                    method,
                    "it has name \"%s\" and value \"%s\"".formatted(name.get(), value.get()),
                    "Both mean the same: set one of them.");
        }
        return name.or(() -> value)
                .orElseThrow(() -> new DistributedLockConfigurationException(
                        method, "it has no name", "Name the family of the lock: @DistributedLock(name = \"stock\")."));
    }

    private LockRequest template(
            Method method, String name, LockMode mode, DistributedLock annotation, LockSettings settings) {
        try {
            LockRequest any = LockRequest.of(name);
            LockRequest template = new LockRequest(
                    any.keys(),
                    mode == LockMode.OPTIMISTIC ? LockMode.EXCLUSIVE : mode,
                    settings.waitTime()
                            .or(() -> duration(method, "waitTime", annotation.waitTime(), any::withWaitTime)),
                    settings.leaseTime()
                            .or(() -> duration(method, "leaseTime", annotation.leaseTime(), any::withLeaseTime)),
                    settings.minHoldTime()
                            .or(() -> duration(method, "minHoldTime", annotation.minHoldTime(), any::withMinHoldTime)),
                    settings.maxHoldTime()
                            .or(() -> duration(method, "maxHoldTime", annotation.maxHoldTime(), any::withMaxHoldTime)),
                    Optional.empty(),
                    Optional.empty());
            return settings.keepIdle()
                    .map(idle -> kept(method, mode, template, idle))
                    .orElse(template);
        } catch (IllegalArgumentException e) {
            throw outOfRange(method, e);
        }
    }

    private static LockRequest kept(Method method, LockMode mode, LockRequest template, Duration idle) {
        try {
            if (mode == LockMode.OPTIMISTIC && !idle.isZero()) {
                throw new IllegalArgumentException("mode is OPTIMISTIC, which holds no lock");
            }
            return template.withKeepIdle(idle);
        } catch (IllegalArgumentException e) {
            String property =
                    "distlock.locks.%s.keep-idle".formatted(template.key().name());
            throw new DistributedLockConfigurationException(
                    method,
                    "%s is set: %s".formatted(property, e.getMessage()),
                    "Remove %s, or the setting that conflicts with it.".formatted(property),
                    e);
        }
    }

    private static DistributedLockConfigurationException outOfRange(Method method, IllegalArgumentException e) {
        return new DistributedLockConfigurationException(
                method,
                String.valueOf(e.getMessage()),
                "Change the annotation, or distlock.locks.<name>.* if it is set there.",
                e);
    }

    private static ReturnKind kind(Method method, Class<?> targetClass, LockMode mode, OnBusy onBusy) {
        ReturnKind kind = MethodRules.check(method, targetClass, onBusy);
        if (mode == LockMode.OPTIMISTIC && kind != ReturnKind.PLAIN) {
            throw new DistributedLockConfigurationException(
                    method,
                    "mode is OPTIMISTIC, but it %s, whose work cannot be retried by the interceptor"
                            .formatted(
                                    KotlinResults.isSuspending(method)
                                            ? "is a suspend function"
                                            : "returns "
                                                    + method.getReturnType().getName()),
                    "Return the result itself from a blocking method, or use EXCLUSIVE.");
        }
        return kind;
    }

    /** @param rule refuses what is out of range */
    private Optional<Duration> duration(Method method, String attribute, String value, Function<Duration, ?> rule) {
        DurationAttribute duration =
                new DurationAttribute(attribute, "@DistributedLock on " + Findings.describe(method), rule, problems);
        return text(method, attribute, value)
                .map(text -> duration.parse(
                        text, (problem, action) -> new DistributedLockConfigurationException(method, problem, action)));
    }

    private Optional<String> text(Method method, String attribute, String value) {
        if (value.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.ofNullable(placeholders.resolveStringValue(value))
                    .map(String::strip)
                    .filter(resolved -> !resolved.isEmpty());
        } catch (IllegalArgumentException e) {
            throw new DistributedLockConfigurationException(
                    method,
                    "%s = \"%s\" cannot be resolved: %s".formatted(attribute, value, e.getMessage()),
                    "Set the property, or give a default as ${property:default}.",
                    e);
        }
    }

    private static Optional<MethodExpression> expression(ExpressionScope scope, String attribute, String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(MethodExpression.parse(scope, attribute, text));
    }

    private static List<KeyExpression> keys(
            Method method, DistributedLock annotation, LockMode mode, ExpressionScope scope) {
        if (annotation.keys().length == 0) {
            return List.of();
        }
        if (!annotation.key().isEmpty()) {
            throw new DistributedLockConfigurationException(
                    method,
                    "it has both key and keys",
                    "Put all expressions into keys; a list as key is one key of several parts.");
        }
        if (mode == LockMode.OPTIMISTIC) {
            throw new DistributedLockConfigurationException(
                    method,
                    "mode is OPTIMISTIC, which checks one version, but it has keys",
                    "Use key, or another mode.");
        }
        return Arrays.stream(annotation.keys())
                .map(text -> {
                    if (text.isBlank()) {
                        throw new DistributedLockConfigurationException(
                                method, "one of its keys is empty", "Write an expression, as #order.sku.");
                    }
                    return new KeyExpression(MethodExpression.parse(scope, "keys", text));
                })
                .toList();
    }
}
