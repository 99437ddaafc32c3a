package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.spring.settings.StrictMode;
import io.distlock.spring.spel.ExpressionScope;
import io.distlock.spring.spel.MethodExpression;
import io.distlock.txn.InvalidIdempotencyKeyException;
import io.distlock.txn.idempotency.Request;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.security.Principal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.BaseStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.InlineList;
import org.springframework.expression.spel.ast.OpPlus;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;

/** Derives the {@link Request} from the arguments of one method. Thread-safe. */
final class RequestReader {

    private static final String AUTHENTICATION_PRINCIPAL =
            "org.springframework.security.core.annotation.AuthenticationPrincipal";

    private static final String HEADERS = "org.springframework.messaging.handler.annotation.Headers";
    private static final String MESSAGE_HEADERS = "org.springframework.messaging.MessageHeaders";

    /** Objects of a transport differ between deliveries, and a replay would skip their use, such as an acknowledgment. */
    private static final List<String> TRANSPORT_PACKAGES = List.of(
            "java.io.",
            "jakarta.servlet.",
            "jakarta.jms.",
            "org.apache.kafka.",
            "com.rabbitmq.",
            "io.grpc.",
            "org.springframework.");

    private static final List<String> DATA_TYPES = List.of("java.io.Serializable", "org.springframework.data.");

    private final String service;
    private final String name;
    private final MethodExpression key;
    private final StrictMode strict;
    private final List<MethodExpression> operands = new ArrayList<>();
    private final List<ResolvableType> types = new ArrayList<>();
    private final List<Integer> compared = new ArrayList<>();
    private final List<Integer> users = new ArrayList<>();

    RequestReader(String service, String name, MethodExpression key, Method method, StrictMode strict) {
        this.service = service;
        this.name = name;
        this.key = key;
        this.strict = strict;
        addOperands(key.root(), key.types().scope());
        for (int i = 0; i < method.getParameterCount(); i++) {
            ResolvableType declared = ResolvableType.forMethodParameter(method, i);
            types.add(declared);
            MergedAnnotations annotations = MergedAnnotations.from(method.getParameters()[i]);
            if (Principal.class.isAssignableFrom(declared.toClass())) {
                continue; // only its name counts, because tokens and session data change
            }
            if (annotations.isPresent(AUTHENTICATION_PRINCIPAL)) {
                users.add(i);
                continue;
            }
            if (annotations.isPresent(HEADERS) || holdsTransport(declared)) {
                throw IdempotentAnnotation.invalid(
                        method,
                        "a parameter of type %s cannot be compared between calls".formatted(declared),
                        "Annotate a method that takes only the data of the request, and call it from this one.");
            }
            compared.add(i);
        }
    }

    String name() {
        return name;
    }

    Request read(@Nullable Object[] arguments) {
        List<@Nullable Object> all = Arrays.asList(arguments);
        operands.forEach(operand -> requireText(evaluate(operand, all)));
        List<@Nullable Object> data = new ArrayList<>();
        compared.forEach(index -> data.add(withSubtype(types.get(index), all.get(index))));
        List<String> names = Stream.of(arguments)
                .filter(Principal.class::isInstance)
                .map(argument -> CurrentPrincipal.nameOf((Principal) argument, strict))
                .filter(Objects::nonNull)
                .toList();
        names.stream().skip(1).forEach(data::add);
        String principal = names.isEmpty() ? CurrentPrincipal.name(strict).orElse(null) : names.get(0);
        if (principal == null) {
            users.forEach(index -> data.add(all.get(index))); // under WebFlux, the thread has no authentication
        }
        return Request.of(service, name, ObjectUtils.unwrapOptional(evaluate(key, all)), principal, data);
    }

    /** The identity of an object would give each repeat a new key. */
    private void requireText(@Nullable Object operand) {
        Request.requireValid(name, operand);
        if (operand != null
                && !operand.getClass().isArray() // SpEL joins its elements
                && ClassUtils.getMethod(operand.getClass(), "toString").getDeclaringClass() == Object.class) {
            throw new IllegalArgumentException(
                    "The key of '%s' concatenates a %s, which has no toString(). Write the key as a list, such as {#tenant, #id}"
                            .formatted(name, operand.getClass().getName()));
        }
    }

    /** The usual cause of a failure is a missing value. Its message could quote another one. */
    private static @Nullable Object evaluate(MethodExpression expression, List<@Nullable Object> arguments) {
        try {
            return expression.evaluate(arguments);
        } catch (IllegalArgumentException e) {
            throw new InvalidIdempotencyKeyException(
                    "The %s cannot be evaluated, probably because a value is null".formatted(expression));
        }
    }

    /** Concatenation turns a missing value into text, which all requests without a key would share. */
    private void addOperands(SpelNode node, ExpressionScope scope) {
        if (!(node instanceof OpPlus || node instanceof InlineList)) {
            return;
        }
        for (int i = 0; i < node.getChildCount(); i++) {
            SpelNode operand = node.getChild(i);
            if (node instanceof OpPlus
                    && (operand instanceof VariableReference || operand instanceof CompoundExpression)) {
                operands.add(MethodExpression.parse(scope, "key", operand.toStringAST()));
            }
            addOperands(operand, scope);
        }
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

    private static boolean holdsTransport(ResolvableType type) {
        Stream<ResolvableType> elements =
                type.isArray() ? Stream.of(type.getComponentType()) : Stream.of(type.getGenerics());
        return Stream.concat(Stream.of(type), elements)
                .map(ResolvableType::toClass)
                .anyMatch(part -> isOfTransport(part) || isReadOnce(part));
    }

    /** The comparison would leave nothing for the method. */
    private static boolean isReadOnce(Class<?> type) {
        return Iterator.class.isAssignableFrom(type) || BaseStream.class.isAssignableFrom(type);
    }

    private static boolean isOfTransport(Class<?> type) {
        return TRANSPORT_PACKAGES.stream().anyMatch(type.getName()::startsWith)
                && DATA_TYPES.stream().noneMatch(type.getName()::startsWith)
                && (!Map.class.isAssignableFrom(type) || type.getName().equals(MESSAGE_HEADERS));
    }
}
