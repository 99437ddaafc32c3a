package io.distlock.spring.proxy;

import io.distlock.diagnostics.catalog.AnnotationProblem;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.core.annotation.AliasFor;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;

/**
 * Reports annotations and attributes that are ignored because only the nearest annotation applies. An annotation that a subtype replaces is
 * not reported. Thread-safe.
 */
public record ComposedAnnotations<A extends Annotation>(Class<A> annotation, Findings findings) {

    /** An annotation that applies, and one that it hides without overriding it. */
    public record Conflict<A extends Annotation>(MergedAnnotation<A> used, MergedAnnotation<A> ignored) {

        public boolean isOnOneElement() {
            return declaringClass(used) == declaringClass(ignored);
        }

        /** Continues the sentence "&#64;Annotation on element". */
        public String describe() {
            return "is declared more than once: %s applies, and %s is ignored".formatted(name(used), name(ignored));
        }

        private String name(MergedAnnotation<A> found) {
            return "@" + found.getRoot().getType().getSimpleName()
                    + (isOnOneElement() ? "" : " of " + declaringClass(found).getName());
        }
    }

    public List<Conflict<A>> conflicts(AnnotatedElement element) {
        MergedAnnotations all = MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY);
        MergedAnnotation<A> used = all.get(annotation);
        List<MergedAnnotation<A>> found = all.stream(annotation).toList();
        return found.stream()
                .filter(other -> !other.synthesize().equals(used.synthesize()))
                .filter(other -> found.stream().noneMatch(each -> overrides(each, other)))
                .map(other -> new Conflict<>(used, other))
                .toList();
    }

    /** Reports attributes that are set on a hidden or composed annotation, but keep their default in the annotation that applies. */
    public void checkAttributes(AnnotatedElement element) {
        MergedAnnotation<A> used =
                MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY).get(annotation);
        if (!used.isPresent()) {
            return;
        }
        for (Conflict<A> conflict : conflicts(element)) {
            List<String> lost = lostAttributes(used, conflict.ignored());
            if (!lost.isEmpty()) {
                findings.report(
                        AnnotationProblem.ATTRIBUTES_IGNORED, element, conflict.describe(), String.join(", ", lost));
            }
        }
        for (MergedAnnotation<?> composed = used.getMetaSource();
                composed != null;
                composed = composed.getMetaSource()) {
            List<String> lost = lostAttributes(used, composed);
            if (!lost.isEmpty()) {
                findings.report(
                        AnnotationProblem.MISSING_ALIAS,
                        element,
                        String.join(", ", lost),
                        composed.getType().getSimpleName(),
                        annotation.getSimpleName());
            }
        }
    }

    /** A composed annotation without {@code @Target} compiles on a constructor. */
    public void checkConstructors(Class<?> type) {
        for (Constructor<?> constructor : type.getDeclaredConstructors()) {
            if (MergedAnnotations.from(constructor).isPresent(annotation)) {
                findings.report(AnnotationProblem.ON_CONSTRUCTOR, constructor);
            }
        }
    }

    /** The names are left out: they have two spellings, and a composed annotation may use them for its own purposes. */
    private List<String> lostAttributes(MergedAnnotation<A> used, MergedAnnotation<?> other) {
        return Stream.of(annotation.getDeclaredMethods())
                .filter(attribute -> isSet(other, attribute) && used.hasDefaultValue(attribute.getName()))
                .map(Method::getName)
                .filter(name -> !name.equals("name") && !name.equals("value"))
                .sorted()
                .toList();
    }

    /** An attribute that is an alias has a meaning of its own, whatever its name. */
    private static boolean isSet(MergedAnnotation<?> found, Method attribute) {
        Method own = ClassUtils.getMethodIfAvailable(found.getType(), attribute.getName());
        return own != null
                && own.getReturnType() == attribute.getReturnType()
                && !own.isAnnotationPresent(AliasFor.class)
                && !Objects.deepEquals(found.getValue(own.getName()).orElse(null), attribute.getDefaultValue());
    }

    private static boolean overrides(MergedAnnotation<?> lower, MergedAnnotation<?> upper) {
        return declaringClass(lower) != declaringClass(upper)
                && declaringClass(upper).isAssignableFrom(declaringClass(lower));
    }

    private static Class<?> declaringClass(MergedAnnotation<?> found) {
        Object source = Objects.requireNonNull(found.getSource());
        return source instanceof Member member ? member.getDeclaringClass() : (Class<?>) source;
    }
}
