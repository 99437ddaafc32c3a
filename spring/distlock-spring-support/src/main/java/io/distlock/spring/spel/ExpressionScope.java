package io.distlock.spring.spel;

import io.distlock.diagnostics.Problems;
import io.distlock.spring.ConfigurationException;
import io.distlock.spring.proxy.Findings;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/** An annotated method, the variables that its expressions can use, and how an invalid expression is reported. */
public record ExpressionScope(
        Class<? extends Annotation> annotation,
        Method method,
        MethodParameters parameters,
        ExpressionVariables variables,
        Problems problems,
        Errors errors) {

    /** Creates the exception for an invalid expression. */
    @FunctionalInterface
    public interface Errors {
        RuntimeException create(Method method, String problem, String action, @Nullable Throwable cause);
    }

    /** Reports errors as {@link ConfigurationException}. */
    public static ExpressionScope of(
            Class<? extends Annotation> annotation,
            Method method,
            MethodParameters parameters,
            ExpressionVariables variables,
            Problems problems) {
        return new ExpressionScope(
                annotation, method, parameters, variables, problems, (source, problem, action, cause) -> {
                    RuntimeException error =
                            new ConfigurationException(describe(annotation, source) + ": " + problem, action);
                    error.initCause(cause);
                    return error;
                });
    }

    public RuntimeException invalid(String problem, String action) {
        return errors.create(method, problem, action, null);
    }

    String help() {
        return parameters.help() + " Any other variable needs an ExpressionVariable bean with its name.";
    }

    @Override
    public String toString() {
        return describe(annotation, method);
    }

    private static String describe(Class<?> annotation, Method method) {
        return "@%s on %s".formatted(annotation.getSimpleName(), Findings.describe(method));
    }
}
