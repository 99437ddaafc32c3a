package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.IdempotencyProblem;
import io.distlock.spring.spel.MethodExpression;
import io.distlock.txn.idempotency.Request;
import io.distlock.txn.tcc.codec.ArgumentSnapshot;
import java.lang.reflect.Modifier;
import java.security.Principal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/** Derives the {@link Request} from the arguments of one method. Thread-safe. */
final class RequestReader {

    private final RequestKey key;
    private final RequestParameters parameters;
    private final Optional<MethodExpression> compare;
    private final Problems problems;

    RequestReader(RequestKey key, RequestParameters parameters, Optional<MethodExpression> compare, Problems problems) {
        this.key = key;
        this.parameters = parameters;
        this.compare = compare;
        this.problems = problems;
    }

    RequestKey key() {
        return key;
    }

    Request read(@Nullable Object[] arguments) {
        List<@Nullable Object> all = Arrays.asList(arguments);
        Object id = key.of(all);
        List<@Nullable Object> data = new ArrayList<>();
        compare.ifPresentOrElse(
                expression -> data.add(withSubtype(expression.type(), expression.evaluate(all))), () -> parameters
                        .data()
                        .forEach(index -> data.add(withSubtype(parameters.typeOf(index), all.get(index)))));

        List<String> names = Stream.of(arguments)
                .filter(Principal.class::isInstance)
                .map(argument -> CurrentPrincipal.nameOf((Principal) argument, problems))
                .filter(Objects::nonNull)
                .toList();
        names.stream().skip(1).forEach(data::add);
        String principal = names.isEmpty() ? CurrentPrincipal.name(problems).orElse(null) : names.get(0);
        if (principal == null) {
            parameters
                    .users()
                    .forEach(index -> data.add(all.get(index))); // under WebFlux, the thread has no authentication
        }
        Request request = Request.of(key.service(), key.name(), id, principal, data);
        if (id != null && Request.hasDefaultField(key.name(), id)) {
            problems.report(IdempotencyProblem.OBJECT_KEY, key.name());
        }
        return request;
    }

    /** Returns a check that reports a change of the arguments after this moment. It takes the result, through which a repeat gets its change. */
    Consumer<@Nullable Object> watch(@Nullable Object[] arguments) {
        List<@Nullable Object> data = new ArrayList<>();
        parameters.data().forEach(index -> data.add(arguments[index]));
        ArgumentSnapshot before = ArgumentSnapshot.of(data);
        return result -> before.changedBesides(result)
                .ifPresent(position -> problems.report(
                        IdempotencyProblem.CHANGES_ARGUMENT,
                        key.name(),
                        parameters.nameOf(parameters.data().get(position))));
    }

    void reportMismatch() {
        problems.report(IdempotencyProblem.OTHER_REQUEST, key.name());
    }

    /** Commands such as a deposit and a withdrawal can have the same fields. The class of a collection says nothing. */
    private static @Nullable Object withSubtype(ResolvableType declared, @Nullable Object argument) {
        if (argument instanceof List<?> elements) {
            ResolvableType element = declared.asCollection().getGeneric();
            return elements.stream().map(each -> withSubtype(element, each)).toList();
        }
        if (argument == null || argument instanceof Collection || argument instanceof Map) {
            return argument;
        }
        Class<?> type = declared.toClass();
        boolean isOpen = type == Object.class
                || (Modifier.isAbstract(type.getModifiers())
                        && !type.isPrimitive()
                        && !type.isArray()
                        && !type.getName().startsWith("java."));
        return isOpen ? List.of(ClassUtils.getUserClass(argument).getSimpleName(), argument) : argument;
    }
}
