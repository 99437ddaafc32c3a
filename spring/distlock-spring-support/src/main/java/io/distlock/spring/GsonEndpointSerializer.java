package io.distlock.spring;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializationContext;
import com.google.gson.JsonSerializer;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.Map;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ReflectionUtils;

/**
 * Makes any {@code Gson} instance write an endpoint's response as Jackson does. Actuator isolates only Jackson from the application's settings.
 *
 * <p>Nulls are omitted, and so is an empty map with its own {@code JsonInclude}. Times and durations become ISO text. Jackson's annotations
 * are matched by name, because they may be absent. Stateless.
 */
public final class GsonEndpointSerializer implements JsonSerializer<Record> {

    @Override
    public JsonElement serialize(Record response, Type type, JsonSerializationContext context) {
        return toJson(response);
    }

    private static JsonElement toJson(Object value) {
        JsonObject object = new JsonObject();
        if (value instanceof Record) {
            for (var component : value.getClass().getRecordComponents()) {
                addComponent(object, value, component.getAccessor());
            }
            return object;
        } else if (value instanceof Map<?, ?> map) {
            map.forEach((key, entry) -> object.add(key.toString(), toJson(entry)));
            return object;
        } else if (value instanceof Iterable<?> elements) {
            JsonArray array = new JsonArray();
            elements.forEach(element -> array.add(toJson(element)));
            return array;
        } else if (value instanceof Number number) {
            return new JsonPrimitive(number);
        }
        return value instanceof Boolean flag ? new JsonPrimitive(flag) : new JsonPrimitive(value.toString());
    }

    private static void addComponent(JsonObject object, Object owner, Method accessor) {
        ReflectionUtils.makeAccessible(accessor);
        Object value = ReflectionUtils.invokeMethod(accessor, owner);
        MergedAnnotations annotations = MergedAnnotations.from(accessor);
        boolean omitsEmpty = annotations.isPresent("com.fasterxml.jackson.annotation.JsonInclude");
        if (value != null && annotations.isPresent("com.fasterxml.jackson.annotation.JsonUnwrapped")) {
            toJson(value).getAsJsonObject().entrySet().forEach(field -> object.add(field.getKey(), field.getValue()));
        } else if (value != null && !(omitsEmpty && value.equals(Map.of()))) {
            object.add(accessor.getName(), toJson(value));
        }
    }
}
