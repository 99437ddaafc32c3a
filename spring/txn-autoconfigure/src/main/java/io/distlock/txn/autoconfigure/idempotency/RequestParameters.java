package io.distlock.txn.autoconfigure.idempotency;

import java.lang.reflect.Method;
import java.security.Principal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.BaseStream;
import java.util.stream.Stream;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.MergedAnnotations;

/** Sorts the parameters of one method into data and users, and rejects those of a transport. Immutable. */
final class RequestParameters {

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

    private static final List<String> DATA_TYPES =
            List.of("java.io.Serializable", "org.springframework.data.", "org.springframework.samples.");

    private final Method method;
    private final List<Integer> data = new ArrayList<>();
    private final List<Integer> users = new ArrayList<>();

    RequestParameters(Method method) {
        this.method = method;
        for (int i = 0; i < method.getParameterCount(); i++) {
            ResolvableType declared = ResolvableType.forMethodParameter(method, i);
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
            data.add(i);
        }
    }

    /** The indexes of the parameters that describe the request. */
    List<Integer> data() {
        return Collections.unmodifiableList(data);
    }

    /** The indexes of those with {@code @AuthenticationPrincipal}. */
    List<Integer> users() {
        return Collections.unmodifiableList(users);
    }

    /** Whether a parameter is a {@link Principal} or has {@code @AuthenticationPrincipal}. */
    boolean hasUser() {
        return data.size() < method.getParameterCount();
    }

    ResolvableType typeOf(int index) {
        return ResolvableType.forMethodParameter(method, index);
    }

    String nameOf(int index) {
        return method.getParameters()[index].getName();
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
