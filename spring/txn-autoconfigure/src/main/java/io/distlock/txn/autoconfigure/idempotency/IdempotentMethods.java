package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.diagnostics.Problems;
import io.distlock.spring.KotlinResults;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.spring.spel.ConditionExpression;
import io.distlock.spring.spel.ExpressionScope;
import io.distlock.spring.spel.ExpressionVariables;
import io.distlock.spring.spel.MethodExpression;
import io.distlock.spring.spel.MethodParameters;
import io.distlock.txn.Idempotent;
import io.distlock.txn.autoconfigure.interceptor.AsyncResults;
import io.distlock.txn.tcc.TccAnnotations;
import io.distlock.txn.tcc.codec.ReplayCodec;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.MethodClassKey;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/** Validates each idempotent method once, and assembles what its calls need. Thread-safe. */
final class IdempotentMethods {

    private static final int NAME_LENGTH_MAX = 200;

    private final RequestStores stores;
    private final int resultLengthMax;
    private final ListableBeanFactory beans;
    private final Environment environment;
    private final Map<MethodClassKey, IdempotentMethod> methods = new ConcurrentHashMap<>();

    IdempotentMethods(RequestStores stores, int resultLengthMax, ListableBeanFactory beans, Environment environment) {
        this.stores = stores;
        this.resultLengthMax = resultLengthMax;
        this.beans = beans;
        this.environment = environment;
    }

    /** Creating a method can create beans that call others, which rules out {@code computeIfAbsent}. */
    IdempotentMethod get(Method method, Class<?> type) {
        MethodClassKey key = new MethodClassKey(method, type);
        IdempotentMethod known = methods.get(key);
        if (known == null) {
            Class<?> userClass = ClassUtils.getUserClass(type);
            known = create(AopUtils.getMostSpecificMethod(method, userClass), userClass);
            methods.put(key, known);
        }
        return known;
    }

    private IdempotentMethod create(Method method, Class<?> type) {
        if (TccAnnotations.isTry(type, method)) {
            throw IdempotentAnnotation.invalid(
                    method,
                    "it is a @Try method, which would be confirmed or cancelled again after each replay",
                    "Annotate the method that calls it.");
        }
        MergedAnnotation<Idempotent> annotation = IdempotentAnnotation.on(method, type);
        String name = nameOf(annotation, method, type);
        Problems problems = ApplicationProblems.of(beans);
        ExpressionScope scope = ExpressionScope.of(
                Idempotent.class,
                method,
                MethodParameters.of(method, annotation.getSource()),
                ExpressionVariables.of(beans),
                problems);
        Function<String, Optional<MethodExpression>> optional =
                attribute -> Optional.of(annotation.getString(attribute))
                        .filter(text -> !text.isEmpty())
                        .map(text -> MethodExpression.parse(scope, attribute, text));
        RequestKey key = new RequestKey(
                environment.getProperty("spring.application.name", ""),
                name,
                MethodExpression.parse(scope, "key", annotation.getString("key")));
        RequestReader requests = new RequestReader(
                key,
                new RequestParameters(method),
                optional.apply("compare"),
                beans.getBean(ReactiveUsers.class),
                problems);
        StoredResults results = new StoredResults(name, codecOf(name, method, type), problems);

        MethodTransactions transactions = new MethodTransactions(beans);
        RequestStore store = stores.of(transactions.dataSourceOf(method, type));
        FailureRules failures = new FailureRules(method, type, transactions.attributeOf(method, type), problems);
        return new IdempotentMethod(
                optional.apply("condition").map(ConditionExpression::new),
                requests,
                results,
                store,
                beans.getBeanProvider(CallCounter.class).getIfAvailable(() -> (operation, result) -> {}),
                new IdempotentMethod.Checks(new RollbackCheck(name, problems), failures));
    }

    private String nameOf(MergedAnnotation<Idempotent> annotation, Method method, Class<?> type) {
        String given = environment.resolveRequiredPlaceholders(annotation.getString("name"));
        String name = given.isBlank() ? ClassUtils.getQualifiedMethodName(method, type) : given;
        if (name.length() > NAME_LENGTH_MAX) {
            throw IdempotentAnnotation.invalid(
                    method, "its name exceeds %d characters".formatted(NAME_LENGTH_MAX), "Set a shorter name.");
        }
        return name;
    }

    private ReplayCodec codecOf(String name, Method method, Class<?> type) {
        if (KotlinResults.isSuspending(method) || AsyncResults.includes(method.getReturnType())) {
            throw IdempotentAnnotation.invalid(
                    method,
                    "its result is not complete when its transaction ends",
                    "Annotate a blocking method that returns the result itself.");
        }
        ReplayCodec codec = new ReplayCodec(
                name,
                method.getReturnType() == void.class
                        ? Void.class
                        : GenericTypeResolver.resolveType(method.getGenericReturnType(), type),
                resultLengthMax);
        if (codec.objection().isPresent()) {
            throw IdempotentAnnotation.invalid(
                    method,
                    "its result type %s cannot be restored from JSON: %s"
                            .formatted(
                                    method.getGenericReturnType().getTypeName(),
                                    codec.objection().orElseThrow()),
                    "Return a record or another plain data class with exact types. Create a ResponseEntity in the calling method.");
        }
        return codec;
    }
}
