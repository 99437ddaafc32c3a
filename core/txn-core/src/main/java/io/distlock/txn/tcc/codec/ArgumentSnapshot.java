package io.distlock.txn.tcc.codec;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The data that the arguments of a call held before it ran, to find out whether it has changed them. Confined to one thread. */
public final class ArgumentSnapshot {

    /** Objects beyond this number are not watched. */
    private static final int OBJECTS_MAX = 10_000;

    /** @param contents what the object refers to directly */
    private record Part(int argument, Object object, List<@Nullable Object> contents) {}

    private final List<Part> parts = new ArrayList<>();

    private final List<? extends @Nullable Object> arguments;

    private ArgumentSnapshot(List<? extends @Nullable Object> arguments) {
        this.arguments = arguments;
    }

    public static ArgumentSnapshot of(List<? extends @Nullable Object> arguments) {
        ArgumentSnapshot snapshot = new ArgumentSnapshot(arguments);
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        for (int i = 0; i < arguments.size(); i++) {
            snapshot.add(i, arguments.get(i), seen);
        }
        return snapshot;
    }

    /** Returns the index of the first argument that has changed, ignoring fields and map entries that were null or 0. */
    OptionalInt overwritten() {
        return parts.stream()
                .filter(ArgumentSnapshot::isOverwritten)
                .mapToInt(Part::argument)
                .findFirst();
    }

    /** Returns the index of the first argument that has changed. An argument does not count if {@code exempt} is or contains it. */
    public OptionalInt changedBesides(@Nullable Object exempt) {
        return parts.stream()
                .filter(part -> !areSame(part.contents(), contentsOf(part.object())))
                .mapToInt(Part::argument)
                .distinct()
                .filter(index -> !contains(exempt, arguments.get(index)))
                .findFirst();
    }

    private static boolean isOverwritten(Part part) {
        List<@Nullable Object> before = part.contents();
        List<@Nullable Object> after = contentsOf(part.object());
        if (after == null || areSame(before, after)) {
            return false;
        }
        if (part.object() instanceof Map<?, ?> map) {
            return IntStream.iterate(0, key -> key < before.size(), key -> key + 2)
                    .anyMatch(key -> isOverwritten(before.get(key + 1), map.get(before.get(key))));
        }
        return ObjectState.isContainer(part.object())
                || IntStream.range(0, before.size()).anyMatch(i -> isOverwritten(before.get(i), after.get(i)));
    }

    private static boolean isOverwritten(@Nullable Object before, @Nullable Object after) {
        return !ObjectState.isUnset(before) && !isSame(before, after);
    }

    @SuppressWarnings("ReferenceEquality")
    private static boolean contains(@Nullable Object whole, @Nullable Object object) {
        return of(Collections.singletonList(whole)).parts.stream().anyMatch(part -> part.object() == object);
    }

    private void add(int index, @Nullable Object argument, Set<Object> seen) {
        List<@Nullable Object> pending = new ArrayList<>(Collections.singletonList(argument));
        for (int next = 0; next < pending.size() && parts.size() < OBJECTS_MAX; next++) {
            Object object = pending.get(next);
            if (object != null && ObjectState.canChange(object) && seen.add(object)) {
                List<@Nullable Object> contents = contentsOf(object);
                if (contents != null) {
                    parts.add(new Part(index, object, contents));
                    for (Object content : contents) {
                        if (content != null && ObjectState.canChange(content)) {
                            pending.add(content);
                        }
                    }
                }
            }
        }
    }

    /** Null if the object cannot be read, for example while another thread changes it. */
    private static @Nullable List<@Nullable Object> contentsOf(Object object) {
        List<@Nullable Object> contents = new ArrayList<>(4);
        try {
            if (ObjectState.isContainer(object)) {
                return ObjectState.isLoaded(object) ? ObjectState.elementsOf(object) : null;
            }
            if (object.getClass().isArray()) {
                contents.add(Arrays.deepHashCode(new Object[] {object}));
            } else if (ObjectState.isValue(object)) {
                contents.add(object instanceof Date ? String.valueOf(object.hashCode()) : object.toString());
            } else {
                for (Field field : ObjectState.fieldsOf(object.getClass())) {
                    Object value = ObjectState.read(field, object);
                    contents.add(field.isAnnotationPresent(JsonIgnore.class) ? shallow(value) : value);
                }
            }
            return contents;
        } catch (RuntimeException | LinkageError e) {
            return null;
        }
    }

    /** An ignored field can hold an ID, but also a lazy collection or a bean, which must not be entered. */
    private static @Nullable Object shallow(@Nullable Object value) {
        return value == null || ObjectState.isValue(value) ? value : "present";
    }

    /** What cannot be read counts as unchanged. */
    private static boolean areSame(@Nullable List<@Nullable Object> before, @Nullable List<@Nullable Object> after) {
        if (before == null || after == null) {
            return true;
        }
        boolean areSame = before.size() == after.size();
        for (int i = 0; areSame && i < before.size(); i++) {
            areSame = isSame(before.get(i), after.get(i));
        }
        return areSame;
    }

    /** JPA replaces the collections of an entity with its own, which have the same elements. A getter can replace null with an empty one. */
    @SuppressWarnings("ReferenceEquality") // the contents of each object are a part of their own
    private static boolean isSame(@Nullable Object before, @Nullable Object after) {
        if (before == null && (after instanceof Collection<?> || after instanceof Map<?, ?>)) {
            return areSame(List.of(), contentsOf(after));
        }
        if (before == after || before == null || after == null) {
            return before == after;
        }
        if (ObjectState.isContainer(before) && ObjectState.isContainer(after)) {
            return areSame(contentsOf(before), contentsOf(after));
        }
        return ObjectState.isValue(before) && before.equals(after);
    }
}
