package io.distlock.txn.autoconfigure.tcc;

import io.distlock.diagnostics.Problems;
import io.distlock.spring.KotlinResults;
import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.Try;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.List;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ReflectionUtils;

/** Rejects participant methods that are Kotlin suspend functions, and reports those with a lazy result. Stateless. */
final class CoroutineMethods {

    private static final List<Class<? extends Annotation>> PHASES = List.of(Try.class, Confirm.class, Cancel.class);

    private CoroutineMethods() {}

    static void check(Class<?> participant, Problems problems) {
        // Kotlin copies the annotations of an open suspend function to a synthetic method.
        for (Method method :
                ReflectionUtils.getUniqueDeclaredMethods(participant, ReflectionUtils.USER_DECLARED_METHODS)) {
            for (Class<? extends Annotation> phase : PHASES) {
                if (AnnotatedElementUtils.hasAnnotation(method, phase)) {
                    check(participant, method, "@" + phase.getSimpleName(), problems);
                }
            }
        }
    }

    private static void check(Class<?> participant, Method method, String annotation, Problems problems) {
        if (KotlinResults.isSuspending(method)) {
            throw new TransactionConfigurationException(
                    "%s on %s.%s is a suspend function, but a transaction is bound to its thread"
                            .formatted(annotation, participant.getName(), method.getName()),
                    "Make it a blocking function that finishes its work before it returns.");
        }
        KotlinResults.check(annotation, method, participant, problems);
    }
}
