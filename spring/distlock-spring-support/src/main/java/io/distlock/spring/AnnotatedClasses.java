package io.distlock.spring;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ConcurrentReferenceHashMap;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the few classes that have an annotation, by itself or through another one, on themselves, a method, a constructor, or anything that they
 * inherit. Proxies and checks look at each bean of an application: only these classes have to be searched method by method. What was found
 * of a class is kept while there is memory for it, so that what many inherit is read once. Thread-safe.
 */
public final class AnnotatedClasses {

    private static final String SPRING_BOOT = "org.springframework.boot.";

    private final Class<? extends Annotation> annotation;
    private final Map<Class<?>, Boolean> known = new ConcurrentReferenceHashMap<>();

    /** Types of annotations that bring the one that is looked for. An application has few types, and many methods with them. */
    private final Map<Class<?>, Boolean> bring = new ConcurrentReferenceHashMap<>();

    public AnnotatedClasses(Class<? extends Annotation> annotation) {
        this.annotation = annotation;
    }

    /** False only if the annotation is certainly nowhere. */
    public boolean contain(Class<?> type) {
        Boolean found = known.get(type);
        if (found == null) {
            found = mayHave(type) && (declares(type) || inherits(type));
            known.put(type, found);
        }
        return found;
    }

    /** Most beans of a start are Spring Boot's own, which know nothing of our annotations. */
    private boolean mayHave(Class<?> type) {
        return !type.getName().startsWith(SPRING_BOOT) && AnnotationUtils.isCandidateClass(type, annotation);
    }

    private boolean brings(Class<? extends Annotation> type) {
        Boolean found = bring.get(type);
        if (found == null) {
            found = type == annotation || MergedAnnotations.from(type).isPresent(annotation) || repeats(type);
            bring.put(type, found);
        }
        return found;
    }

    private boolean inherits(Class<?> type) {
        Class<?> parent = type.getSuperclass();
        if (parent != null && contain(parent)) {
            return true;
        }
        for (Class<?> each : type.getInterfaces()) {
            if (contain(each)) {
                return true;
            }
        }
        return false;
    }

    private boolean declares(Class<?> type) {
        try {
            if (isOn(type)) {
                return true;
            }
            for (Method method : ReflectionUtils.getDeclaredMethods(type)) {
                if (isOn(method)) {
                    return true;
                }
            }
            return isOnConstructor(type);
        } catch (RuntimeException | LinkageError e) {
            return true; // a class that its methods or annotations name is missing; who searches them says so
        }
    }

    private boolean isOnConstructor(Class<?> type) {
        try {
            return Stream.of(type.getDeclaredConstructors()).anyMatch(this::isOn);
        } catch (LinkageError e) {
            return false; // a constructor for an optional dependency, which a bean from a factory method may have
        }
    }

    private boolean isOn(AnnotatedElement element) {
        for (Annotation present : element.getDeclaredAnnotations()) {
            if (brings(present.annotationType())) {
                return true;
            }
        }
        return false;
    }

    /** Whether the compiler puts annotations that bring the wanted one into one of that type, as there are several at one place. */
    private boolean repeats(Class<?> type) {
        for (Method attribute : ReflectionUtils.getDeclaredMethods(type)) {
            Class<?> repeated = attribute.getReturnType().getComponentType();
            if (repeated != null && repeated.isAnnotation() && brings(repeated.asSubclass(Annotation.class))) {
                return true;
            }
        }
        return false;
    }
}
