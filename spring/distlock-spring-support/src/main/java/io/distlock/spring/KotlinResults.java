package io.distlock.spring;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.Supertypes;
import io.distlock.diagnostics.catalog.AnnotationProblem;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/**
 * Reports annotated methods whose Kotlin result may do its work after they return. Stateless.
 */
public final class KotlinResults {

    public static final String FLOW = "kotlinx.coroutines.flow.Flow";

    /** By name, because Kotlin is optional. {@code Deferred} extends {@code Job}. */
    private static final Set<String> LAZY = Set.of(
            "kotlinx.coroutines.Job", FLOW, "kotlinx.coroutines.channels.ReceiveChannel", "kotlin.sequences.Sequence");

    private KotlinResults() {}

    public static boolean isSuspending(Method method) {
        int count = method.getParameterCount();
        return count > 0 && method.getParameterTypes()[count - 1].getName().equals("kotlin.coroutines.Continuation");
    }

    /** The return type in the source code. A suspending function has it as the type argument of its continuation. */
    public static ResolvableType resultType(Method method, Class<?> targetClass) {
        return isSuspending(method)
                ? ResolvableType.forMethodParameter(method, method.getParameterCount() - 1, targetClass)
                        .getGeneric()
                : ResolvableType.forMethodReturnType(method, targetClass);
    }

    /** Checks the return type and its type arguments. */
    public static void check(String annotation, Method method, Class<?> targetClass, Problems problems) {
        ResolvableType returned = resultType(method, targetClass);
        if (isLazy(returned.toClass()) || Stream.of(returned.getGenerics()).anyMatch(type -> isLazy(type.toClass()))) {
            problems.reportAtStartup(
                    AnnotationProblem.LAZY_RESULT,
                    annotation,
                    ClassUtils.getQualifiedMethodName(method),
                    returned,
                    annotation.equals("@DistributedLock")
                                    && returned.toClass().getName().equals(FLOW)
                            ? "Add the dependency org.jetbrains.kotlinx:kotlinx-coroutines-reactor."
                            : "Annotate a blocking method that returns the finished result, and call it from the coroutine or sequence.");
        }
    }

    private static boolean isLazy(Class<?> type) {
        return Supertypes.include(type, LAZY::contains);
    }
}
