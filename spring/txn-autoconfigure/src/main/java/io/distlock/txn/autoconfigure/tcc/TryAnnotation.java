package io.distlock.txn.autoconfigure.tcc;

import io.distlock.diagnostics.catalog.AnnotationProblem;
import io.distlock.spring.AnnotatedClasses;
import io.distlock.spring.proxy.Findings;
import io.distlock.spring.proxy.ProxiedAnnotation;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.TccAnnotations;
import io.distlock.txn.tcc.Try;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.ReflectionUtils.MethodFilter;

/** Determines when a {@link Try} opens no branch. Thread-safe. */
final class TryAnnotation implements ProxiedAnnotation {

    private static final List<Class<? extends Annotation>> PHASES = List.of(Try.class, Confirm.class, Cancel.class);

    private static final String FEIGN_CLIENT = "org.springframework.cloud.openfeign.FeignClient";

    private final AnnotatedClasses candidates = new AnnotatedClasses(Try.class);

    @Override
    public Class<? extends Annotation> type() {
        return Try.class;
    }

    /** A generated client may implement the interface of a participant that runs in another service. */
    @Override
    public boolean isCandidate(Class<?> beanType) {
        return candidates.contain(beanType) && !Proxy.isProxyClass(beanType);
    }

    /** A try, confirm or cancel may reuse the code of a try within its own branch. */
    @Override
    public boolean isLost(Class<?> beanType, Method method, @Nullable Method caller) {
        return TccAnnotations.isParticipant(beanType)
                && TccAnnotations.isTry(beanType, method)
                && (caller == null
                        || PHASES.stream().noneMatch(phase -> AnnotatedElementUtils.hasAnnotation(caller, phase)));
    }

    @Override
    public void checkDeclarations(Class<?> beanType, Findings findings) {
        MethodFilter annotated = method -> AnnotatedElementUtils.hasAnnotation(method, Try.class);
        for (Method method : MethodIntrospector.selectMethods(beanType, annotated)) {
            if (!TccAnnotations.isParticipant(beanType)) {
                if (!standsInForParticipant(beanType, method)) {
                    findings.report(AnnotationProblem.TRY_WITHOUT_PARTICIPANT, method, beanType.getName());
                }
            } else if (!TccAnnotations.isTry(beanType, method)) {
                findings.report(AnnotationProblem.TRY_ON_GENERIC_METHOD, method);
            }
        }
    }

    /** A controller that delegates to a participant, or the fallback of its client, shares its interface but does no try itself. */
    private static boolean standsInForParticipant(Class<?> type, Method method) {
        MergedAnnotation<Try> found =
                MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY).get(Try.class);
        if (!(found.getSource() instanceof Method declared)
                || !declared.getDeclaringClass().isInterface()
                || declared.isDefault()) {
            return false;
        }
        List<Class<?>> fieldTypes = new ArrayList<>();
        ReflectionUtils.doWithFields(type, field -> {
            fieldTypes.add(field.getType());
            Collections.addAll(fieldTypes, ResolvableType.forField(field, type).resolveGenerics(Object.class));
        });
        return fieldTypes.stream()
                        .anyMatch(field ->
                                field != type && declared.getDeclaringClass().isAssignableFrom(field))
                || MergedAnnotations.from(type, SearchStrategy.TYPE_HIERARCHY).stream(FEIGN_CLIENT)
                        .anyMatch(client -> client.getClass("fallback") == type);
    }
}
