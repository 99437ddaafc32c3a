package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.IdempotencyProblem;
import io.distlock.spring.spel.MethodExpression;
import io.distlock.txn.idempotency.Request;
import io.distlock.txn.idempotency.Request.User;
import io.distlock.txn.tcc.codec.ArgumentSnapshot;
import java.lang.reflect.Modifier;
import java.security.Principal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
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
    private final ReactiveUsers reactiveUsers;
    private final Problems problems;

    RequestReader(
            RequestKey key,
            RequestParameters parameters,
            Optional<MethodExpression> compare,
            ReactiveUsers reactiveUsers,
            Problems problems) {
        this.key = key;
        this.parameters = parameters;
        this.compare = compare;
        this.reactiveUsers = reactiveUsers;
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

        List<User> users = Stream.of(arguments)
                .filter(Principal.class::isInstance)
                .flatMap(argument -> CurrentPrincipal.userOf((Principal) argument, problems).stream())
                .toList();
        if (users.isEmpty()) {
            users = CurrentPrincipal.user(problems).stream().toList();
        }
        if (!users.isEmpty()) {
            users.stream().skip(1).map(User::name).forEach(data::add);
            return Request.of(key.service(), key.name(), id, users.get(0).name(), data)
                    .by(users);
        }

        // The user of a WebFlux request stays out of the fingerprint, which the last release computes without it.
        parameters.users().forEach(index -> data.add(all.get(index)));
        Request request = Request.of(key.service(), key.name(), id, null, data);
        return isUserUnknown()
                ? request.byUnknownUser()
                : request.by(reactiveUsers.current().stream().toList());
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

    /** Throws if a stored result may be that of another user. */
    void checkReplay(String storedResult) {
        if (isUserUnknown() || Request.isOfUnknownUser(storedResult)) {
            problems.report(IdempotencyProblem.UNKNOWN_USER, key.name());
        }
    }

    private boolean isUserUnknown() {
        return !parameters.hasUser()
                && reactiveUsers.mayBeLost()
                && CurrentPrincipal.user(problems).isEmpty();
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
