package io.distlock.released;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.DeleteOperation;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.type.filter.AnnotationTypeFilter;
import org.springframework.util.ClassUtils;

/** The operations of our Actuator endpoints: what each is asked with, and the fields of its answer. */
final class EndpointAnswers {

    private EndpointAnswers() {}

    static List<String> lines() {
        ClassPathScanningCandidateComponentProvider scanner = new ClassPathScanningCandidateComponentProvider(false);
        scanner.addIncludeFilter(new AnnotationTypeFilter(Endpoint.class));
        return scanner.findCandidateComponents("io.distlock").stream()
                .map(found -> ClassUtils.resolveClassName(found.getBeanClassName(), null))
                .flatMap(EndpointAnswers::operations)
                .sorted()
                .toList();
    }

    private static Stream<String> operations(Class<?> endpoint) {
        String id = AnnotatedElementUtils.getMergedAnnotation(endpoint, Endpoint.class)
                .id();
        return Arrays.stream(endpoint.getDeclaredMethods())
                .filter(method -> !verb(method).isEmpty())
                .flatMap(method -> {
                    String path = verb(method) + " " + id + (hasSelector(method) ? "/..." : "");
                    return Stream.concat(
                            parameters(method).map(name -> path + " asked with " + name),
                            fields(answer(method), "").map(field -> path + " answers " + field));
                });
    }

    private static String verb(Method method) {
        return method.isAnnotationPresent(ReadOperation.class)
                ? "GET"
                : method.isAnnotationPresent(WriteOperation.class)
                        ? "POST"
                        : method.isAnnotationPresent(DeleteOperation.class) ? "DELETE" : "";
    }

    private static boolean hasSelector(Method method) {
        return Arrays.stream(method.getParameters())
                .anyMatch(parameter -> parameter.isAnnotationPresent(Selector.class));
    }

    private static Stream<String> parameters(Method method) {
        return Arrays.stream(method.getParameters())
                .filter(parameter -> !parameter.isAnnotationPresent(Selector.class))
                .filter(parameter -> parameter.getType() != SecurityContext.class)
                .map(Parameter::getName);
    }

    /** One that may also answer with a status alone is declared to return an object, and names its type for native images. */
    private static Type answer(Method method) {
        RegisterReflectionForBinding named = method.getAnnotation(RegisterReflectionForBinding.class);
        return named == null ? method.getGenericReturnType() : named.value()[0];
    }

    private static Stream<String> fields(Type type, String path) {
        if (type instanceof ParameterizedType generic) {
            Type[] parts = generic.getActualTypeArguments();
            Class<?> raw = (Class<?>) generic.getRawType();
            if (raw == WebEndpointResponse.class || raw == Optional.class) {
                return fields(parts[0], path);
            }
            if (Collection.class.isAssignableFrom(raw)) {
                return fields(parts[0], path + "[]");
            }
            if (Map.class.isAssignableFrom(raw)) {
                return fields(parts[1], path + ".*");
            }
        }
        if (type instanceof Class<?> record && record.isRecord()) {
            return Arrays.stream(record.getRecordComponents()).flatMap(part -> fields(part, path));
        }
        return Stream.of(path);
    }

    private static Stream<String> fields(RecordComponent component, String path) {
        if (component.getAccessor().isAnnotationPresent(JsonUnwrapped.class)) {
            return fields(component.getGenericType(), path);
        }
        return fields(
                component.getGenericType(), path.isEmpty() ? component.getName() : path + "." + component.getName());
    }
}
