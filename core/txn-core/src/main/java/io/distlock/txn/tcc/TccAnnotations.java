package io.distlock.txn.tcc;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * The annotations of participants, wherever they stand: on the class and its methods, or on those of a class or an interface above it. The
 * nearest wins.
 */
public final class TccAnnotations {

    private TccAnnotations() {}

    /** Whether objects of the class are participants. */
    public static boolean isParticipant(Class<?> type) {
        return find(type, TccParticipant.class).isPresent();
    }

    /** Whether the method of the class is a {@link Try}. */
    public static boolean isTry(Class<?> type, Method method) {
        return find(type, method, Try.class).isPresent();
    }

    static <A extends Annotation> Optional<A> find(Class<?> type, Class<A> annotation) {
        return above(type).stream()
                .filter(level -> level.isAnnotationPresent(annotation))
                .findFirst()
                .map(level -> level.getAnnotation(annotation));
    }

    static <A extends Annotation> Optional<A> find(Class<?> type, Method method, Class<A> annotation) {
        if (method.isAnnotationPresent(annotation)) {
            return Optional.of(method.getAnnotation(annotation));
        }
        Signature signature = Signature.of(method);
        for (Class<?> level : above(type)) {
            for (Method declared : level.getDeclaredMethods()) {
                if (declared.isAnnotationPresent(annotation)
                        && Signature.of(declared).equals(signature)) {
                    return Optional.of(declared.getAnnotation(annotation));
                }
            }
        }
        return Optional.empty();
    }

    /** The class itself, those above it, and then all interfaces. */
    private static Set<Class<?>> above(Class<?> type) {
        Set<Class<?>> classes = new LinkedHashSet<>();
        for (Class<?> level = type; level != null && level != Object.class; level = level.getSuperclass()) {
            classes.add(level);
        }
        Set<Class<?>> all = new LinkedHashSet<>(classes);
        classes.forEach(level -> addInterfaces(level, all));
        return all;
    }

    private static void addInterfaces(Class<?> type, Set<Class<?>> found) {
        for (Class<?> one : type.getInterfaces()) {
            if (found.add(one)) {
                addInterfaces(one, found);
            }
        }
    }
}
