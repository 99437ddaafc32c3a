package io.distlock.txn.autoconfigure.interceptor;

import io.distlock.diagnostics.Problems;
import io.distlock.spring.AnnotatedClasses;
import io.distlock.spring.proxy.Findings;
import io.distlock.spring.settings.DurationAttribute;
import io.distlock.spring.spel.ExpressionVariables;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.Propagation;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.manager.DistributedTransactionAttribute;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.MethodClassKey;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.NoRollbackRuleAttribute;
import org.springframework.transaction.interceptor.RollbackRuleAttribute;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringValueResolver;

/**
 * Makes a transaction attribute of each method with {@link DistributedTransaction}, once. The annotation is looked for on the method,
 * through other annotations, on what the method overrides; else for a public method on its class, or on one of the class's supertypes.
 * Thread-safe.
 */
final class DistributedTransactionAttributeSource implements TransactionAttributeSource {

    private static final int NAME_LENGTH_MAX = 128;
    private static final AnnotatedClasses CANDIDATES = new AnnotatedClasses(DistributedTransaction.class);

    private final TransactionAttributeSource transactional = new AnnotationTransactionAttributeSource(false);
    private final Supplier<Duration> defaultTimeout;
    private final StringValueResolver placeholders;
    private final Problems problems;
    private final ExpressionVariables variables;
    private final Map<MethodClassKey, DistributedTransactionAttribute> attributes = new ConcurrentHashMap<>();
    private final Map<DistributedTransactionAttribute, BusinessKey> businessKeys = new ConcurrentHashMap<>();

    /**
     * @param defaultTimeout asked for with the first method that sets none
     * @param placeholders resolves {@code ${...}} in attributes and throws where it cannot
     */
    DistributedTransactionAttributeSource(
            Supplier<Duration> defaultTimeout,
            StringValueResolver placeholders,
            ExpressionVariables variables,
            Problems problems) {
        this.problems = problems;
        this.variables = variables;
        this.defaultTimeout = defaultTimeout;
        this.placeholders = placeholders;
    }

    /** @throws DistributedTransactionConfigurationException if the method cannot run in its transaction */
    @Override
    public @Nullable DistributedTransactionAttribute getTransactionAttribute(
            Method method, @Nullable Class<?> targetClass) {
        Class<?> type = targetClass == null ? method.getDeclaringClass() : targetClass;
        MethodClassKey key = new MethodClassKey(method, type);
        DistributedTransactionAttribute known = attributes.get(key);
        if (known != null) {
            return known;
        }
        // not computeIfAbsent: settings may create beans, which may come back here
        Optional<DistributedTransactionAttribute> found = findAnnotation(method, type)
                .map(annotation -> attribute(annotation, AopUtils.getMostSpecificMethod(method, type), type));
        found.ifPresent(attribute -> attributes.put(key, attribute));
        return found.orElse(null);
    }

    Optional<BusinessKey> businessKeyOf(DistributedTransactionAttribute attribute) {
        return Optional.ofNullable(businessKeys.get(attribute));
    }

    // -- the annotation

    /** Whether the class may have annotated methods. */
    static boolean isCandidate(Class<?> type) {
        return CANDIDATES.contain(type);
    }

    static Optional<DistributedTransaction> findAnnotation(Method method, Class<?> targetClass) {
        Method specific = AopUtils.getMostSpecificMethod(method, targetClass);
        Optional<DistributedTransaction> own = on(specific);
        if (own.isPresent() || !isForClass(specific)) {
            return own;
        }
        return on(targetClass).or(() -> on(specific.getDeclaringClass()));
    }

    /** Whether the annotation stands on the method itself. */
    static boolean isAnnotated(Method method) {
        return on(method).isPresent();
    }

    private static boolean isForClass(Method method) {
        return Modifier.isPublic(method.getModifiers())
                && method.getDeclaringClass() != Object.class
                && !method.isSynthetic()
                && ClassUtils.isUserLevelMethod(method);
    }

    private static Optional<DistributedTransaction> on(AnnotatedElement element) {
        return Optional.of(MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY)
                        .get(DistributedTransaction.class))
                .filter(MergedAnnotation::isPresent)
                .map(MergedAnnotation::synthesize);
    }

    // -- the attribute

    private DistributedTransactionAttribute attribute(
            DistributedTransaction annotation, Method method, Class<?> targetClass) {
        MethodRules.check(method, targetClass);
        try {
            TransactionOptions options = new TransactionOptions(
                    name(annotation, method, targetClass),
                    timeout(annotation, method).orElseGet(defaultTimeout),
                    annotation.completion(),
                    annotation.rollbackOnBranchFailure(),
                    annotation.independentCalls());
            DistributedTransactionAttribute attribute = new DistributedTransactionAttribute(
                    behavior(annotation.propagation()),
                    options,
                    text(method, "log", annotation.log()).orElse(""),
                    rules(annotation),
                    transactional.getTransactionAttribute(method, targetClass)
                                    instanceof RuleBasedTransactionAttribute local
                            ? local.getRollbackRules()
                            : List.of());
            text(method, "businessKey", annotation.businessKey())
                    .ifPresent(text -> businessKeys.put(attribute, new BusinessKey(method, text, variables, problems)));
            return attribute;
        } catch (IllegalArgumentException e) {
            throw new DistributedTransactionConfigurationException(
                    method, String.valueOf(e.getMessage()), "Change the annotation.");
        }
    }

    private String name(DistributedTransaction annotation, Method method, Class<?> targetClass) {
        Optional<String> name = text(method, "name", annotation.name());
        Optional<String> value = text(method, "value", annotation.value());
        if (name.isPresent() && value.isPresent() && !name.equals(value)) {
            throw new DistributedTransactionConfigurationException(
                    method,
                    "it has name \"%s\" and value \"%s\"".formatted(name.get(), value.get()),
                    "Both mean the same: set one of them.");
        }
        return name.or(() -> value).orElseGet(() -> {
            String whole = ClassUtils.getUserClass(targetClass).getSimpleName() + "." + method.getName();
            return whole.substring(Math.max(0, whole.length() - NAME_LENGTH_MAX));
        });
    }

    private Optional<Duration> timeout(DistributedTransaction annotation, Method method) {
        DurationAttribute timeout = new DurationAttribute(
                "timeout",
                "@DistributedTransaction on " + Findings.describe(method),
                TransactionOptions.of("any")::withTimeout,
                problems);
        return text(method, "timeout", annotation.timeout())
                .map(text -> timeout.parse(
                        text,
                        (problem, action) ->
                                new DistributedTransactionConfigurationException(method, problem, action)));
    }

    private Optional<String> text(Method method, String attribute, String value) {
        return resolve(placeholders, method, attribute, value);
    }

    /** Resolves the placeholders of an attribute; empty if the result is blank. */
    static Optional<String> resolve(StringValueResolver placeholders, Method method, String attribute, String value) {
        if (value.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.ofNullable(placeholders.resolveStringValue(value))
                    .map(String::strip)
                    .filter(resolved -> !resolved.isEmpty());
        } catch (IllegalArgumentException e) {
            throw new DistributedTransactionConfigurationException(
                    method,
                    "%s = \"%s\" cannot be resolved: %s".formatted(attribute, value, e.getMessage()),
                    "Set the property, or give a default as ${property:default}.");
        }
    }

    private static List<RollbackRuleAttribute> rules(DistributedTransaction annotation) {
        List<RollbackRuleAttribute> rules = new ArrayList<>();
        for (Class<? extends Throwable> type : annotation.rollbackFor()) {
            rules.add(new RollbackRuleAttribute(type));
        }
        for (Class<? extends Throwable> type : annotation.noRollbackFor()) {
            rules.add(new NoRollbackRuleAttribute(type));
        }
        return rules;
    }

    private static int behavior(Propagation propagation) {
        return switch (propagation) {
            case REQUIRED -> TransactionDefinition.PROPAGATION_REQUIRED;
            case SUPPORTS -> TransactionDefinition.PROPAGATION_SUPPORTS;
            case MANDATORY -> TransactionDefinition.PROPAGATION_MANDATORY;
            case REQUIRES_NEW -> TransactionDefinition.PROPAGATION_REQUIRES_NEW;
            case NOT_SUPPORTED -> TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
            case NEVER -> TransactionDefinition.PROPAGATION_NEVER;
        };
    }
}
