package io.distlock.txn.tcc.codec;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds what arguments have lost on their way through JSON although the text does not show it, such as a field that is never written.
 * Objects and collections that are left out as a whole are meant to be, as the parent of an entity; single values are not. Confined to
 * one thread.
 */
final class LostValues {

    private final Set<Object> ancestors = Collections.newSetFromMap(new IdentityHashMap<>());
    private final List<String> lost = new ArrayList<>();

    /** Inside an object that equals its copy, a missing value is taken to be a cache, and only a changed class counts. */
    private boolean insideEqualObject;

    private LostValues() {}

    /** Returns the paths of the values that were lost or changed, such as {@code 1.id}. */
    static List<String> find(List<? extends @Nullable Object> given, List<? extends @Nullable Object> read) {
        LostValues values = new LostValues();
        values.among("", given, read);
        return values.lost;
    }

    private void compare(String path, @Nullable Object given, @Nullable Object read) {
        if (given == null) {
            return;
        }
        if (isValue(given)) {
            if (!isSame(given, read) && (!insideEqualObject || (read != null && read.getClass() != given.getClass()))) {
                lost.add(path);
            }
        } else if (read != null && ancestors.add(given)) {
            boolean outer = insideEqualObject;
            try {
                insideEqualObject = outer || given.equals(read);
                compareParts(path, given, read);
            } catch (RuntimeException e) {
                // It cannot be inspected, like a lazy association outside its session. The other values still can.
            } finally {
                insideEqualObject = outer;
                ancestors.remove(given);
            }
        }
    }

    private void compareParts(String path, Object given, Object read) {
        if (given instanceof Optional<?> one && read instanceof Optional<?> other) {
            compare(path, one.orElse(null), other.orElse(null));
        } else if (given instanceof Map<?, ?> map && read instanceof Map<?, ?> other) {
            if (!other.isEmpty()) {
                inMap(path, map, other);
            }
        } else if (given instanceof Collection<?> all && read instanceof Collection<?> others) {
            if (!others.isEmpty()) {
                among(path + ".", all, others);
            }
        } else if (given instanceof Object[] all && read instanceof Object[] others) {
            among(path + ".", Arrays.asList(all), Arrays.asList(others));
        } else if (read.getClass().getName().startsWith("java.")) {
            lost.add(path); // an object or array that became a map, list or string
        } else {
            inFields(path, given, read);
        }
    }

    private static boolean isValue(Object given) {
        return given instanceof Enum<?>
                || (given.getClass().getName().startsWith("java.")
                        && !(given instanceof Optional<?>
                                || given instanceof Map<?, ?>
                                || given instanceof Collection<?>));
    }

    private static boolean isSame(Object given, @Nullable Object read) {
        return read != null
                && given.getClass() == read.getClass()
                && (given.equals(read)
                        || given.toString().equals(read.toString())
                        || !ObjectState.hasOwnEquals(given.getClass()));
    }

    private void inMap(String path, Map<?, ?> given, Map<?, ?> read) {
        given.forEach((key, value) -> {
            if (read.containsKey(key)) {
                compare(path + "." + key, value, read.get(key));
            } else {
                lost.add(path + " (a key)");
            }
        });
    }

    private void among(String path, Collection<?> given, Collection<?> read) {
        if (given instanceof Set<?>) { // comes back in another order
            if (!given.stream()
                    .allMatch(one -> read.contains(one) || read.stream().anyMatch(other -> matches(one, other)))) {
                lost.add(path + "(an element)");
            }
            return;
        }
        Iterator<?> others = read.iterator();
        int number = 1;
        for (Object one : given) {
            if (others.hasNext()) {
                compare(path + number, one, others.next());
            } else {
                lost.add(path + number);
            }
            number++;
        }
    }

    private boolean matches(@Nullable Object given, @Nullable Object read) {
        int before = lost.size();
        compare("", given, read);
        boolean same = lost.size() == before;
        lost.subList(before, lost.size()).clear();
        return same;
    }

    private void inFields(String path, Object given, Object read) {
        for (Class<?> type = given.getClass(); type != null && type != Object.class; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                boolean isState = (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
                        && !field.isSynthetic()
                        && !field.getName().contains("$"); // what proxies bring
                if (isState && field.trySetAccessible()) {
                    compare(
                            path + "." + field.getName(),
                            ObjectState.read(field, given),
                            type.isInstance(read) ? ObjectState.read(field, read) : null);
                }
            }
        }
    }
}
