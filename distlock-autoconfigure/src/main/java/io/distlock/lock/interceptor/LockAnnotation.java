package io.distlock.lock.interceptor;

import io.distlock.diagnostics.catalog.AnnotationProblem;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockMode;
import io.distlock.lock.VersionManager;
import io.distlock.lock.concurrent.ThreadLocks;
import io.distlock.lock.interceptor.operation.LockOperation;
import io.distlock.lock.interceptor.operation.LockPointcut;
import io.distlock.spring.proxy.ComposedAnnotations;
import io.distlock.spring.proxy.ComposedAnnotations.Conflict;
import io.distlock.spring.proxy.Findings;
import io.distlock.spring.proxy.ProxiedAnnotation;
import io.distlock.spring.spel.MethodParameters;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.StringValueResolver;

/**
 * Determines when a {@link DistributedLock} has no effect. Thread-safe.
 *
 * @param operations returns the operations of the annotated methods of a class
 */
record LockAnnotation(Function<Class<?>, List<LockOperation>> operations, StringValueResolver placeholders)
        implements ProxiedAnnotation {

    @Override
    public Class<? extends Annotation> type() {
        return DistributedLock.class;
    }

    @Override
    public boolean isCandidate(Class<?> beanType) {
        return LockPointcut.isCandidate(beanType);
    }

    @Override
    public boolean isLost(Class<?> beanType, Method method, @Nullable Method caller) {
        Optional<DistributedLock> needed = lockOf(method);
        Optional<DistributedLock> held = Optional.ofNullable(caller).flatMap(LockAnnotation::lockOf);
        return needed.isPresent() && (held.isEmpty() || !covers(held.get(), needed.get()));
    }

    /** A parameter that can hold several values may contain any other key. */
    @Override
    public List<Integer> keyParameters(Method method) {
        Optional<MergedAnnotation<DistributedLock>> lock = LockPointcut.annotationOf(method);
        if (lock.isEmpty()) {
            return List.of();
        }
        MethodParameters parameters = MethodParameters.of(method, lock.get().getSource());
        List<String> keys = keys(lock.get().synthesize());
        List<Integer> indexes = keys.stream()
                .flatMap(key -> parameters.index(key.strip().replaceFirst("^#", "")).stream())
                .filter(index ->
                        lock.get().getStringArray("keys").length == 0 || isOneValue(method.getParameterTypes()[index]))
                .toList();
        return indexes.size() == keys.size() ? indexes : List.of();
    }

    @Override
    public boolean isEquivalent(Class<?> owner, String methodName) {
        return LockManager.class.isAssignableFrom(owner)
                || VersionManager.class.isAssignableFrom(owner)
                || owner.getPackageName().equals(ThreadLocks.class.getPackageName());
    }

    @Override
    public List<Method> fallbackMethods(Class<?> beanType) {
        return operations.apply(beanType).stream()
                .flatMap(operation -> operation.fallback().stream())
                .toList();
    }

    @Override
    public void checkDeclarations(Class<?> beanType, Findings findings) {
        ComposedAnnotations<DistributedLock> composed = new ComposedAnnotations<>(DistributedLock.class, findings);
        List<LockOperation> all = operations.apply(beanType);
        for (LockOperation operation : all) {
            composed.conflicts(operation.method()).forEach(conflict -> check(operation.method(), conflict, findings));
            composed.checkAttributes(operation.method());
            Stream.concat(operation.key().stream(), operation.keys().stream())
                    .forEach(key -> key.identities().checkDeclaredTypes(findings));
            operation.key().ifPresent(key -> key.collections().checkDeclaredTypes(findings));
        }
        composed.checkConstructors(beanType);
        checkClass(beanType, !all.isEmpty(), findings);
    }

    private void check(Method method, Conflict<DistributedLock> conflict, Findings findings) {
        DistributedLock used = conflict.used().synthesize();
        DistributedLock ignored = conflict.ignored().synthesize();
        boolean otherName = !name(used).equals(name(ignored));
        if (otherName && conflict.isOnOneElement()) {
            findings.report(AnnotationProblem.TWO_LOCKS, method, conflict.describe());
        } else if (otherName || (hasKey(used) && !keys(used).containsAll(keys(ignored)))) {
            findings.report(AnnotationProblem.OVERRIDDEN_LOCK, method, conflict.describe());
        }
    }

    /** A class whose methods have locks may carry a composed annotation for its other meta-annotations. */
    private static void checkClass(Class<?> beanType, boolean hasLocks, Findings findings) {
        MergedAnnotation<DistributedLock> found =
                MergedAnnotations.from(beanType, SearchStrategy.TYPE_HIERARCHY).get(DistributedLock.class);
        if (found.isPresent()) {
            findings.report(
                    hasLocks ? AnnotationProblem.LOCK_ON_CLASS_AND_METHOD : AnnotationProblem.LOCK_ON_CLASS,
                    beanType,
                    found.getRoot().getType().getSimpleName());
        }
    }

    /** The keys depend on the arguments of the call, so they are compared through {@link #keyParameters}. */
    private boolean covers(DistributedLock held, DistributedLock needed) {
        boolean strongEnough = held.mode() == needed.mode() || (excludes(held) && needed.mode() != LockMode.OPTIMISTIC);
        return name(held).equals(name(needed)) && hasKey(held) == hasKey(needed) && strongEnough;
    }

    private String name(DistributedLock lock) {
        String name = lock.name().isEmpty() ? lock.value() : lock.name();
        try {
            return String.valueOf(placeholders.resolveStringValue(name)).strip();
        } catch (IllegalArgumentException e) {
            return name; // an annotation that is hidden or overridden needs no value for its placeholder
        }
    }

    private static boolean excludes(DistributedLock lock) {
        return lock.mode() == LockMode.EXCLUSIVE || lock.mode() == LockMode.WRITE;
    }

    private static boolean isOneValue(Class<?> type) {
        return !type.isArray() && !Collection.class.isAssignableFrom(type) && !type.isAssignableFrom(Collection.class);
    }

    private static boolean hasKey(DistributedLock lock) {
        return !keys(lock).isEmpty();
    }

    private static List<String> keys(DistributedLock lock) {
        return lock.key().isEmpty() ? List.of(lock.keys()) : List.of(lock.key());
    }

    private static Optional<DistributedLock> lockOf(Method method) {
        return LockPointcut.annotationOf(method).map(MergedAnnotation::synthesize);
    }
}
