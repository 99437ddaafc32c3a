package io.distlock.lock.interceptor.operation;

import io.distlock.lock.DistributedLock;
import io.distlock.spring.AnnotatedClasses;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.Set;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ReflectionUtils.MethodFilter;

/** Matches methods that carry {@link DistributedLock}, directly, through another annotation, or on what they override. */
public final class LockPointcut extends StaticMethodMatcherPointcut {

    private static final AnnotatedClasses CANDIDATES = new AnnotatedClasses(DistributedLock.class);

    public LockPointcut() {
        setClassFilter(LockPointcut::isCandidate);
    }

    /** Whether the class may have such methods. */
    public static boolean isCandidate(Class<?> type) {
        return CANDIDATES.contain(type);
    }

    /** Returns the annotated methods of a class, including inherited ones. */
    public static Set<Method> annotatedMethods(Class<?> type) {
        if (!isCandidate(type)) {
            return Set.of();
        }
        MethodFilter isAnnotated = method -> annotationOf(method).isPresent();
        return Set.copyOf(MethodIntrospector.selectMethods(type, isAnnotated));
    }

    @Override
    public boolean matches(Method method, Class<?> targetClass) {
        return annotationOf(AopUtils.getMostSpecificMethod(method, targetClass)).isPresent();
    }

    /** The annotation; its source is the method that carries it, which may be one of an interface. */
    public static Optional<MergedAnnotation<DistributedLock>> annotationOf(Method method) {
        return Optional.of(MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY)
                        .get(DistributedLock.class))
                .filter(MergedAnnotation::isPresent);
    }
}
