package io.distlock.neighbours;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import com.google.gson.FieldNamingPolicy;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.core.ResolvableType;
import org.springframework.core.type.filter.AssignableTypeFilter;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.json.JsonMapper;

/** Jackson 2, Jackson 3 and Gson write the same JSON for every response of an endpoint. */
class EndpointJsonTests {

    private static final Map<Class<?>, Object> VALUES = Map.of(
            String.class,
            "<a \"text\">",
            Boolean.class,
            true,
            Integer.class,
            7,
            Long.class,
            Long.MAX_VALUE,
            Instant.class,
            Instant.parse("2030-01-02T03:04:00.120Z"),
            Duration.class,
            Duration.ofMillis(61_500));

    private final JsonMapper jackson3 = JsonMapper.shared();
    private final ObjectMapper jackson2 = new ObjectMapper()
            .registerModule(new JavaTimeModule())
            .disable(
                    SerializationFeature.WRITE_DATES_AS_TIMESTAMPS, SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS);
    private final Gson customGson = new GsonBuilder()
            .serializeNulls()
            .setFieldNamingPolicy(FieldNamingPolicy.UPPER_CAMEL_CASE)
            .create();

    private enum Content {
        EVERYTHING,
        NULLS,
        NULLS_AND_EMPTY_COLLECTIONS
    }

    static Stream<Object> responses() {
        var scanner = new ClassPathScanningCandidateComponentProvider(false);
        scanner.addIncludeFilter(new AssignableTypeFilter(OperationResponseBody.class));
        return scanner.findCandidateComponents("io.distlock").stream()
                .map(found -> ResolvableType.forClass(ClassUtils.resolveClassName(found.getBeanClassName(), null)))
                .flatMap(type -> Stream.of(Content.values()).map(content -> sample(type, content)));
    }

    @ParameterizedTest
    @MethodSource("responses")
    void responseIsTheSame(Object value) throws Exception {
        assertThat(List.of(jackson2.writeValueAsString(value), new Gson().toJson(value), customGson.toJson(value)))
                .map(json -> jackson3.readTree(json))
                .containsOnly(jackson3.readTree(jackson3.writeValueAsString(value)));
    }

    private static Object sample(ResolvableType type, Content content) {
        Class<?> raw = ClassUtils.resolvePrimitiveIfNecessary(type.toClass());
        boolean isEmpty = content == Content.NULLS_AND_EMPTY_COLLECTIONS;
        if (raw == List.class) {
            return isEmpty ? List.of() : List.of(sample(type.getGeneric(0), content));
        }
        if (raw == Map.class) {
            return isEmpty ? Map.of() : Map.of("someKey", sample(type.getGeneric(1), content));
        }
        if (raw.isRecord()) {
            Object[] arguments = Arrays.stream(raw.getRecordComponents())
                    .map(component -> argument(component, content))
                    .toArray();
            return BeanUtils.instantiateClass(raw.getDeclaredConstructors()[0], arguments);
        }
        assertThat(VALUES).as("a sample of each type in a response").containsKey(raw);
        return VALUES.get(raw);
    }

    private static @Nullable Object argument(RecordComponent component, Content content) {
        boolean isNull =
                content != Content.EVERYTHING && component.getAnnotatedType().isAnnotationPresent(Nullable.class);
        return isNull ? null : sample(ResolvableType.forType(component.getGenericType()), content);
    }
}
