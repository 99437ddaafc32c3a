package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.spring.AnnotatedClasses;
import io.distlock.spring.ConfigurationException;
import io.distlock.spring.proxy.ComposedAnnotations;
import io.distlock.spring.proxy.Findings;
import io.distlock.spring.proxy.ProxiedAnnotation;
import io.distlock.txn.Idempotent;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils.MethodFilter;

/** Finds {@link Idempotent} methods. Thread-safe. */
final class IdempotentAnnotation implements ProxiedAnnotation {

    private static final AnnotatedClasses CLASSES = new AnnotatedClasses(Idempotent.class);

    static MergedAnnotation<Idempotent> on(Method method, Class<?> type) {
        return MergedAnnotations.from(AopUtils.getMostSpecificMethod(method, type), SearchStrategy.TYPE_HIERARCHY)
                .get(Idempotent.class);
    }

    static Set<Method> methodsOf(Class<?> type) {
        return CLASSES.contain(type)
                ? MethodIntrospector.selectMethods(
                        type, (MethodFilter) method -> on(method, type).isPresent())
                : Set.of();
    }

    static ConfigurationException invalid(Method method, String problem, String action) {
        return new ConfigurationException(
                "@Idempotent on %s: %s".formatted(ClassUtils.getQualifiedMethodName(method), problem), action);
    }

    @Override
    public Class<? extends Annotation> type() {
        return Idempotent.class;
    }

    @Override
    public boolean isCandidate(Class<?> beanType) {
        return CLASSES.contain(beanType);
    }

    /** Another operation has its own keys. Only an overload or an overriding method delegates the same request. */
    @Override
    public boolean isLost(Class<?> beanType, Method method, @Nullable Method caller) {
        return on(method, beanType).isPresent()
                && (caller == null
                        || !caller.getName().equals(method.getName())
                        || !on(caller, caller.getDeclaringClass()).isPresent());
    }

    @Override
    public void checkDeclarations(Class<?> beanType, Findings findings) {
        methodsOf(beanType).forEach(new ComposedAnnotations<>(Idempotent.class, findings)::checkAttributes);
    }
}
