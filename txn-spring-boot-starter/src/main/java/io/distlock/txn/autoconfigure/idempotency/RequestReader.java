package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.diagnostics.Problems;
import io.distlock.spring.spel.MethodExpression;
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
import org.springframework.util.ClassUtils;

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
    private final RequestKey key;
    private final Problems problems;
    private final List<ResolvableType> types = new ArrayList<>();
    private final List<Integer> compared = new ArrayList<>();
    private final List<Integer> users = new ArrayList<>();

    RequestReader(String service, String name, MethodExpression key, Method method, Problems problems) {
        this.service = service;
        this.name = name;
        this.key = new RequestKey(name, key);
        this.problems = problems;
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
        Object id = key.of(all);
        List<@Nullable Object> data = new ArrayList<>();
        compared.forEach(index -> data.add(withSubtype(types.get(index), all.get(index))));
        List<String> names = Stream.of(arguments)
                .filter(Principal.class::isInstance)
                .map(argument -> CurrentPrincipal.nameOf((Principal) argument, problems))
                .filter(Objects::nonNull)
                .toList();
        names.stream().skip(1).forEach(data::add);
        String principal = names.isEmpty() ? CurrentPrincipal.name(problems).orElse(null) : names.get(0);
        if (principal == null) {
            users.forEach(index -> data.add(all.get(index))); // under WebFlux, the thread has no authentication
        }
        return Request.of(service, name, id, principal, data);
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
