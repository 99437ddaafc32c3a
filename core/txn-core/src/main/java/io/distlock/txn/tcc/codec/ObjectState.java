package io.distlock.txn.tcc.codec;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the data of objects by reflection, without calling their getters or loading lazy associations. Stateless. */
final class ObjectState {

    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return Stream.<Class<?>>iterate(type, level -> level != null, Class::getSuperclass)
                    .filter(level -> !isProxy(level))
                    .flatMap(level -> Stream.of(level.getDeclaredFields()))
                    .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
                    .filter(field -> !field.getName().contains("$") && field.trySetAccessible())
                    .toList();
        }
    };

    /** As Hibernate's and EclipseLink's collections call it. */
    private static final ClassValue<Optional<Method>> IS_LOADED = new ClassValue<>() {
        @Override
        protected Optional<Method> computeValue(Class<?> type) {
            return Stream.of(type.getMethods())
                    .filter(method ->
                            List.of("wasInitialized", "isInstantiated").contains(method.getName()))
                    .filter(method -> method.getParameterCount() == 0 && method.getReturnType() == boolean.class)
                    .findFirst();
        }
    };

    /** Cached, because a large argument has thousands of objects, and a failing test for an interface is slow. */
    private static final ClassValue<Kind> KINDS = new ClassValue<>() {
        @Override
        protected Kind computeValue(Class<?> type) {
            Class<?> parent = type.getSuperclass();
            if (Stream.of(Collection.class, Map.class, Optional.class, AtomicReference.class, Object[].class)
                    .anyMatch(container -> container.isAssignableFrom(type))) {
                return Kind.CONTAINER;
            }
            if (!Enum.class.isAssignableFrom(type)
                    && !type.getName().startsWith("java.")
                    && GeneratedValue.of(type).isEmpty()
                    && (parent == null || !parent.getName().startsWith("com.google.protobuf.GeneratedMessage"))) {
                return Kind.OTHER;
            }
            return Date.class.isAssignableFrom(type)
                            || Appendable.class.isAssignableFrom(type)
                            || type.getPackageName().equals("java.util.concurrent.atomic")
                    ? Kind.MUTABLE_VALUE
                    : Kind.VALUE;
        }
    };

    private enum Kind {
        CONTAINER,
        VALUE,
        MUTABLE_VALUE,
        OTHER
    }

    private ObjectState() {}

    /** Returns the fields that hold data, without those that compilers and proxies add. */
    static List<Field> fieldsOf(Class<?> type) {
        return FIELDS.get(type);
    }

    static @Nullable Object read(Field field, Object object) {
        try {
            return field.get(object);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Whether the object is compared as a whole. Lite messages of Protocol Buffers cache data in their fields too. */
    static boolean isValue(Object object) {
        Kind kind = KINDS.get(object.getClass());
        return kind == Kind.VALUE || kind == Kind.MUTABLE_VALUE;
    }

    static boolean canChange(Object object) {
        return KINDS.get(object.getClass()) != Kind.VALUE;
    }

    /** Whether a field with this value is waiting for a generated one. */
    static boolean isUnset(@Nullable Object value) {
        return value == null || (value instanceof Number number && number.doubleValue() == 0);
    }

    static boolean isContainer(Object object) {
        return KINDS.get(object.getClass()) == Kind.CONTAINER;
    }

    /** Returns the elements of a container that is loaded. A map has its keys and values in turn. */
    static List<@Nullable Object> elementsOf(Object container) {
        List<@Nullable Object> elements = new ArrayList<>();
        if (container instanceof Map<?, ?> map) {
            map.forEach((key, value) -> Collections.addAll(elements, key, value));
        } else if (container instanceof Collection<?> collection) {
            elements.addAll(collection);
        } else if (container instanceof Optional<?> optional) {
            optional.ifPresent(elements::add);
        } else if (container instanceof AtomicReference<?> reference) {
            elements.add(reference.get());
        } else {
            Collections.addAll(elements, (Object[]) container);
        }
        return elements;
    }

    /** False for a container whose elements would have to be queried. */
    static boolean isLoaded(Object container) {
        Optional<Method> isLoaded = IS_LOADED.get(container.getClass());
        try {
            return isLoaded.isEmpty() || (boolean) isLoaded.get().invoke(container);
        } catch (ReflectiveOperationException e) {
            return false;
        }
    }

    static boolean hasOwnEquals(Class<?> type) {
        try {
            return type.getMethod("equals", Object.class).getDeclaringClass() != Object.class;
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(e);
        }
    }

    static boolean isProxy(Class<?> type) {
        return type.getName().contains("$$") || isEntityReference(type);
    }

    /** The fields of such a proxy are empty. */
    static boolean isEntityReference(Class<?> type) {
        return type.getName().contains("$HibernateProxy");
    }
}
