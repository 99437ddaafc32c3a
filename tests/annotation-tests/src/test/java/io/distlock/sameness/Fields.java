package io.distlock.sameness;

import java.lang.reflect.Field;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Accesses the fields of generated entities, which must not be proxies. */
final class Fields {

    private Fields() {}

    static boolean has(Object entity, String name) {
        return ReflectionUtils.findField(entity.getClass(), name) != null;
    }

    /** Returns null also if the model has no such field. */
    static @Nullable Object find(Object entity, String name) {
        return has(entity, name) ? ReflectionUtils.getField(field(entity, name), entity) : null;
    }

    static Object get(Object entity, String name) {
        return Objects.requireNonNull(find(entity, name), name);
    }

    static void set(Object entity, String name, @Nullable Object value) {
        ReflectionUtils.setField(field(entity, name), entity, value);
    }

    static void raise(Object entity, String name) {
        set(entity, name, (Integer) get(entity, name) + 1);
    }

    /** Returns the collection itself, or the values of a map. */
    @SuppressWarnings("unchecked")
    static Collection<Object> elements(Object collection) {
        return (Collection<Object>) (collection instanceof Map<?, ?> map ? map.values() : collection);
    }

    @SuppressWarnings("unchecked")
    static void add(Object collection, Object key, Object element) {
        if (collection instanceof Map) {
            ((Map<Object, Object>) collection).put(key, element);
        } else {
            elements(collection).add(element);
        }
    }

    static void remove(Object collection, Object key, Object element) {
        if (collection instanceof Map<?, ?> map) {
            map.remove(key);
        } else {
            elements(collection).remove(element);
        }
    }

    private static Field field(Object entity, String name) {
        Field field = Objects.requireNonNull(ReflectionUtils.findField(entity.getClass(), name), name);
        ReflectionUtils.makeAccessible(field);
        return field;
    }
}
