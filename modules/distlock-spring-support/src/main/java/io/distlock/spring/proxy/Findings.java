package io.distlock.spring.proxy;

import io.distlock.spring.settings.StrictMode;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/** Reports the problems of one annotation type, with at most one warning per annotated element. Thread-safe. */
public final class Findings {

    private static final Log logger = LogFactory.getLog(Findings.class);

    private final Class<? extends Annotation> annotation;
    private final StrictMode strict;
    private final Set<AnnotatedElement> reported = ConcurrentHashMap.newKeySet();

    public Findings(Class<? extends Annotation> annotation, StrictMode strict) {
        this.annotation = annotation;
        this.strict = strict;
    }

    /**
     * Reports what is certainly wrong: logs a warning, or throws in strict mode.
     *
     * @param problem continues the sentence "&#64;Annotation on element"
     */
    public void report(AnnotatedElement element, String problem, String remedy) {
        if (strict.isEnabled()) {
            strict.report(logger, sentence(element, problem), remedy);
        } else {
            warn(element, problem, remedy);
        }
    }

    /** Logs a warning, also in strict mode, because a correct program can have the same structure. */
    public void warn(AnnotatedElement element, String problem, String remedy) {
        if (reported.add(element)) {
            logger.warn(sentence(element, problem) + " " + remedy);
        }
    }

    private String sentence(AnnotatedElement element, String problem) {
        return "@%s on %s %s.".formatted(annotation.getSimpleName(), describe(element), problem);
    }

    static String describe(AnnotatedElement element) {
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
