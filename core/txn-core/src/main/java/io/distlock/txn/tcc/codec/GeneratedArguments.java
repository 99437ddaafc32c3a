package io.distlock.txn.tcc.codec;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.lang.reflect.Field;
import java.time.temporal.Temporal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Records the arguments of a try, and then adds the values that it has generated: fields and map entries that were null or 0 before its
 * first attempt. Each object is paired with the copy that its record restores, so a try may sort or consume a collection. Confined to one
 * thread.
 */
public final class GeneratedArguments {

    /**
     * The arguments after a try.
     *
     * @param text the new record; empty if the former one stays
     * @param lost the paths of generated IDs and other simple values, except times, that JSON does not restore
     * @param outdated the index of an argument with another change that is not recorded
     */
    public record Completed(Optional<String> text, List<String> lost, OptionalInt outdated) {}

    /** @param copy null if the record has no counterpart of the original */
    private record Pair(int argument, Object original, @Nullable Object copy) {}

    /** @param slot a field, or the key of a map */
    private record Generated(Pair pair, @Nullable Object slot, Object value) {}

    /** The values of each object before the first attempt. A retry generates those again that were null or zero. */
    private final IdentityHashMap<Object, Map<@Nullable Object, Object>> given = new IdentityHashMap<>();

    private final List<Pair> pairs = new ArrayList<>();
    private final Set<Object> paired = Collections.newSetFromMap(new IdentityHashMap<>());
    private List<@Nullable Object> copies = List.of();
    private @Nullable ArgumentSnapshot first;

    /** As {@link ArgumentCodec#encode}. Call it before each attempt. */
    public String record(ArgumentCodec codec, List<@Nullable Object> arguments) {
        ArgumentCodec.Encoded encoded = codec.encodeAndReport(arguments);
        copies = encoded.restored();
        pairs.clear();
        paired.clear();
        for (int i = 0; i < arguments.size(); i++) {
            pair(i, arguments.get(i), copies.get(i));
        }
        if (first == null) {
            first = ArgumentSnapshot.of(arguments);
        }
        return encoded.text();
    }

    /** Whether the try can generate a value in its arguments. */
    public boolean arePossible() {
        return !pairs.isEmpty();
    }

    /** Adds what the attempt has generated. Simple values come first, because an object such as a parent entity may not fit into JSON. */
    public Completed complete(ArgumentCodec codec) {
        OptionalInt outdated = first == null ? OptionalInt.empty() : first.overwritten();
        Map<Boolean, List<Generated>> generated =
                generated().stream().collect(Collectors.partitioningBy(one -> ObjectState.isValue(one.value())));
        Map<Boolean, List<Generated>> values = generated.getOrDefault(true, List.of()).stream()
                .collect(Collectors.partitioningBy(GeneratedArguments::isAuditValue));
        List<Generated> others = values.getOrDefault(false, List.of());
        List<Generated> audit = values.getOrDefault(true, List.of());
        List<Generated> objects = generated.getOrDefault(false, List.of());
        List<String> lost = new ArrayList<>();
        Optional<String> text = others.isEmpty() ? Optional.empty() : add(others, codec, lost);
        List<String> lostWithAudit = new ArrayList<>(lost);
        if (!audit.isEmpty()) {
            Optional<String> withAudit = add(audit, codec, lostWithAudit);
            text = withAudit.isPresent() ? withAudit : text;
            if (!lost.containsAll(lostWithAudit)) {
                outdated = OptionalInt.of(audit.get(0).pair().argument());
            }
        }
        if (objects.isEmpty()) {
            return new Completed(text, lost, outdated);
        }
        List<String> lostWithObjects = new ArrayList<>();
        List<Generated> loaded = objects.stream()
                .filter(one -> isLoaded(one.value(), Collections.newSetFromMap(new IdentityHashMap<>())))
                .toList();
        Optional<String> withObjects = add(loaded, codec, lostWithObjects);
        boolean isIntact = withObjects.isPresent() && lostWithAudit.containsAll(lostWithObjects);
        return new Completed(
                isIntact ? withObjects : text,
                lost,
                isIntact && loaded.size() == objects.size()
                        ? outdated
                        : OptionalInt.of(objects.get(0).pair().argument()));
    }

    /** A timestamp is often hidden from JSON, or more precise than it, and does not identify a row unless it is its version. */
    private static boolean isAuditValue(Generated generated) {
        return (generated.value() instanceof Date || generated.value() instanceof Temporal)
                && !(generated.slot() instanceof Field field && EntityVersions.isVersion(field));
    }

    private List<Generated> generated() {
        List<Generated> generated = new ArrayList<>();
        for (Pair pair : pairs) {
            Map<@Nullable Object, Object> before = given.getOrDefault(pair.original(), Collections.emptyMap());
            valuesOf(pair.original()).forEach((slot, value) -> {
                if (ObjectState.isUnset(before.get(slot)) && !value.equals(before.get(slot))) {
                    generated.add(new Generated(pair, slot, value));
                }
            });
        }
        return generated;
    }

    private Optional<String> add(List<Generated> generated, ArgumentCodec codec, List<String> lost) {
        for (Generated one : generated) {
            if (!store(one)) {
                lost.add("%d (%s)"
                        .formatted(one.pair().argument() + 1, one.slot() instanceof Field f ? f.getName() : "a key"));
            }
        }
        try {
            ArgumentCodec.Encoded encoded = codec.encodeAndCompare(copies);
            lost.addAll(encoded.changes());
            return Optional.of(encoded.text());
        } catch (IllegalArgumentException e) {
            lost.add("data that the try has set (" + e.getMessage() + ")");
            return Optional.empty();
        }
    }

    /** Returns false if the copy has no such slot, as with the field of a subclass. */
    @SuppressWarnings("unchecked") // the original has the same declared type
    private static boolean store(Generated generated) {
        Object copy = generated.pair().copy();
        try {
            if (copy instanceof Map<?, ?> map) {
                ((Map<@Nullable Object, Object>) map).put(generated.slot(), generated.value());
                return true;
            }
            if (generated.slot() instanceof Field field
                    && field.getDeclaringClass().isInstance(copy)) {
                field.set(copy, generated.value());
                return true;
            }
            return false;
        } catch (IllegalAccessException | RuntimeException e) {
            return false;
        }
    }

    @SuppressWarnings("ReferenceEquality") // a shared constant must not be changed
    private void pair(int argument, @Nullable Object original, @Nullable Object copy) {
        if (original == null
                || copy == null
                || original == copy
                || ObjectState.isValue(original)
                || !ObjectState.isLoaded(original)
                || !paired.add(copy)) {
            return;
        }
        if (original instanceof Map<?, ?> map && copy instanceof Map<?, ?> other) {
            watch(new Pair(argument, original, copy));
            Map<@Nullable Object, @Nullable Object> restored = new HashMap<>(other);
            map.forEach((key, value) -> pair(argument, value, restored.get(key)));
        } else if (ObjectState.isContainer(original) && ObjectState.isContainer(copy)) {
            pairElements(argument, ObjectState.elementsOf(original), copy);
        } else if (!ObjectState.isContainer(original)) {
            watch(new Pair(argument, original, copy));
            for (Field field : storedFieldsOf(original)) {
                if (field.getDeclaringClass().isInstance(copy)) {
                    pair(argument, ObjectState.read(field, original), ObjectState.read(field, copy));
                }
            }
        }
    }

    /** A set is restored in another order, so its elements are matched by their data. */
    private void pairElements(int argument, List<@Nullable Object> originals, Object container) {
        List<@Nullable Object> restored = ObjectState.elementsOf(container);
        if (!(container instanceof Set<?>)) {
            for (int i = 0; i < Math.min(originals.size(), restored.size()); i++) {
                pair(argument, originals.get(i), restored.get(i));
            }
            return;
        }
        Map<String, Deque<Object>> byData = new HashMap<>();
        for (Object copy : restored) {
            if (copy != null && !ObjectState.isValue(copy)) {
                byData.computeIfAbsent(ArgumentCodec.unordered(copy), any -> new ArrayDeque<>())
                        .add(copy);
            }
        }
        for (Object original : originals) {
            if (original != null && !ObjectState.isValue(original)) {
                Deque<Object> equal = byData.get(ArgumentCodec.unordered(original));
                if (equal == null || equal.isEmpty()) {
                    watch(new Pair(argument, original, null));
                } else {
                    pair(argument, original, equal.remove());
                }
            }
        }
    }

    private void watch(Pair pair) {
        Object original = pair.original();
        if (original instanceof Map<?, ?>
                || ObjectState.fieldsOf(original.getClass()).stream().anyMatch(GeneratedArguments::isMutable)) {
            given.computeIfAbsent(original, GeneratedArguments::valuesOf);
            pairs.add(pair);
        }
    }

    /** Returns the slots that can change and have a value. */
    private static Map<@Nullable Object, Object> valuesOf(Object object) {
        Map<@Nullable Object, @Nullable Object> all = new LinkedHashMap<>();
        if (object instanceof Map<?, ?> map) {
            all.putAll(map);
        } else {
            ObjectState.fieldsOf(object.getClass()).stream()
                    .filter(GeneratedArguments::isMutable)
                    .forEach(field -> all.put(field, ObjectState.read(field, object)));
        }
        Map<@Nullable Object, Object> values = new LinkedHashMap<>();
        all.forEach((slot, value) -> {
            boolean isIgnoredObject = value != null
                    && !ObjectState.isValue(value)
                    && slot instanceof Field field
                    && field.isAnnotationPresent(JsonIgnore.class);
            if (value != null && !isIgnoredObject) {
                values.put(slot, value);
            }
        });
        return values;
    }

    /** Whether the object can be written without loading a lazy association. */
    private static boolean isLoaded(@Nullable Object object, Set<Object> seen) {
        if (object == null || ObjectState.isValue(object) || !seen.add(object)) {
            return true;
        }
        if (ObjectState.isProxy(object.getClass()) || !ObjectState.isLoaded(object)) {
            return false;
        }
        return ObjectState.isContainer(object)
                ? ObjectState.elementsOf(object).stream().allMatch(element -> isLoaded(element, seen))
                : storedFieldsOf(object).stream().allMatch(field -> isLoaded(ObjectState.read(field, object), seen));
    }

    private static List<Field> storedFieldsOf(Object object) {
        return ObjectState.fieldsOf(object.getClass()).stream()
                .filter(field -> !field.isAnnotationPresent(JsonIgnore.class))
                .toList();
    }

    /** JPA also writes final fields, such as the ID of a Kotlin entity. */
    private static boolean isMutable(Field field) {
        return !field.getDeclaringClass().isRecord();
    }
}
