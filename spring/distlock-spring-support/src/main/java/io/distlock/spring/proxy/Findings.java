package io.distlock.spring.proxy;

import io.distlock.diagnostics.Action;
import io.distlock.diagnostics.Problem;
import io.distlock.diagnostics.Problems;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reports the problems of one annotation type. One mistake often has several, so an element warns only of its first. Thread-safe. */
public final class Findings {

    private final Class<? extends Annotation> annotation;
    private final Problems problems;
    private final Map<AnnotatedElement, Problem> firstWarnings = new ConcurrentHashMap<>();

    public Findings(Class<? extends Annotation> annotation, Problems problems) {
        this.annotation = annotation;
        this.problems = problems;
    }

    /** Reports a problem whose first argument is "&#64;Annotation on element". */
    public void report(Problem problem, AnnotatedElement element, Object... arguments) {
        if (problems.actionOf(problem) == Action.WARN
                && !firstWarnings.computeIfAbsent(element, any -> problem).equals(problem)) {
            return;
        }
        String subject = "@%s on %s".formatted(annotation.getSimpleName(), describe(element));
        problems.reportAtStartup(
                problem, Stream.concat(Stream.of(subject), Stream.of(arguments)).toArray());
    }

    /** Returns the qualified name, and that of a method with the simple names of its parameter types. */
    public static String describe(AnnotatedElement element) {
        if (element instanceof Executable executable) {
            return executable.getDeclaringClass().getName()
                    + (executable instanceof Method ? "." + executable.getName() : "")
                    + Arrays.stream(executable.getParameterTypes())
                            .map(Class::getSimpleName)
                            .collect(Collectors.joining(", ", "(", ")"));
        }
        return element instanceof Class<?> type ? type.getName() : element.toString();
    }
}
