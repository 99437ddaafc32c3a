package io.distlock.txn.tcc.codec;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Compares a value with its restored copy field by field, whatever its {@code equals} says. Only transient fields, the classes of
 * collections, and the order of sets and maps do not count. Confined to one thread.
 */
final class FieldComparison {

    /** Shared objects are compared once for each path to them. What lies beyond this many counts as the same. */
    private static final int STEPS_MAX = 100_000;

    /** The objects that are being compared, which ends cycles. */
    private final Set<Object> ancestors = Collections.newSetFromMap(new IdentityHashMap<>());

    private int steps;

    private FieldComparison() {}

    /** Returns the paths of the outermost fields that differ, such as {@code 1.lines}, or {@code 1} for the value as a whole. */
    static List<String> differences(@Nullable Object given, @Nullable Object copy) {
        FieldComparison comparison = new FieldComparison();
        if (comparison.isSame(given, copy)) {
            return List.of();
        }
        if (given == null
                || copy == null
                || ObjectState.isContainer(given)
                || !copy.getClass().isInstance(given)) {
            return List.of("1");
        }
        comparison.ancestors.add(given);
        List<String> fields = ObjectState.fieldsOf(copy.getClass()).stream()
                .filter(field -> !comparison.isSameIn(field, given, copy))
                .map(field -> "1." + field.getName())
                .toList();
        return fields.isEmpty() ? List.of("1") : fields;
    }

    private boolean isSame(@Nullable Object given, @Nullable Object copy) {
        if (given == null || copy == null) {
            return given == null && copy == null;
        }
        if (ObjectState.isValue(given)) {
            return isSameValue(given, copy);
        }
        if (++steps > STEPS_MAX || !ancestors.add(given)) {
            return true;
        }
        try {
            return ObjectState.isContainer(given) ? hasSameElements(given, copy) : hasSameFields(given, copy);
        } finally {
            ancestors.remove(given);
        }
    }

    /** Classes such as {@code AtomicLong} show their data only as text. Others without {@code equals}, such as a lock, show none. */
    private static boolean isSameValue(Object given, Object copy) {
        if (given.getClass() != copy.getClass()) {
            return false;
        }
        if (given instanceof Number || given instanceof CharSequence || given instanceof AtomicBoolean) {
            return given.equals(copy) || given.toString().equals(copy.toString());
        }
        return given.equals(copy) || !ObjectState.hasOwnEquals(given.getClass());
    }

    private boolean hasSameFields(Object given, Object copy) {
        Class<?> type = given.getClass();
        if (type.isArray()) {
            return Objects.deepEquals(given, copy);
        }
        if (type != copy.getClass()
                && !(ObjectState.isProxy(type) && copy.getClass().isInstance(given))) {
            return false;
        }
        return ObjectState.isEntityReference(type)
                || ObjectState.fieldsOf(copy.getClass()).stream().allMatch(field -> isSameIn(field, given, copy));
    }

    private boolean isSameIn(Field field, Object given, Object copy) {
        return isSame(ObjectState.read(field, given), ObjectState.read(field, copy));
    }

    /** A collection that is still not loaded was not written. */
    private boolean hasSameElements(Object given, Object copy) {
        if (!ObjectState.isContainer(copy) || !ObjectState.isLoaded(given)) {
            return false;
        }
        if (given instanceof Map<?, ?> map) {
            return copy instanceof Map<?, ?> other && match(entriesOf(map), entriesOf(other));
        }
        List<@Nullable Object> elements = ObjectState.elementsOf(given);
        List<@Nullable Object> copies = ObjectState.elementsOf(copy);
        if (given instanceof Set<?>) {
            return match(elements, copies);
        }
        return elements.size() == copies.size()
                && IntStream.range(0, elements.size()).allMatch(i -> isSame(elements.get(i), copies.get(i)));
    }

    private boolean match(List<@Nullable Object> elements, List<@Nullable Object> copies) {
        for (Object element : elements) {
            OptionalInt index = IntStream.range(0, copies.size())
                    .filter(i -> isSame(element, copies.get(i)))
                    .findFirst();
            if (index.isEmpty()) {
                return false;
            }
            copies.remove(index.getAsInt());
        }
        return copies.isEmpty();
    }

    private static List<@Nullable Object> entriesOf(Map<?, ?> map) {
        List<@Nullable Object> entries = new ArrayList<>();
        map.forEach((key, value) -> entries.add(Arrays.asList(key, value)));
        return entries;
    }
}
