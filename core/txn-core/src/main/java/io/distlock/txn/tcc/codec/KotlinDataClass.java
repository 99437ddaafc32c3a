package io.distlock.txn.tcc.codec;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The primary constructor of a Kotlin data class and its properties, found without Kotlin's reflection library. Immutable.
 *
 * @param fields the fields of the constructor's parameters, in the same order
 */
record KotlinDataClass(Constructor<?> constructor, List<Field> fields) {

    /** The generated {@code copy} has the parameters of the primary constructor, whose fields are declared first. */
    static Optional<KotlinDataClass> of(Class<?> type) {
        List<Field> fields = Stream.of(type.getDeclaredFields())
                .filter(field -> !Modifier.isStatic(field.getModifiers())
                        && !field.getName().contains("$"))
                .toList();
        return Stream.of(type.getDeclaredConstructors())
                .filter(constructor -> !constructor.isSynthetic() && hasCopyLike(constructor))
                .filter(constructor -> fields.stream()
                        .limit(constructor.getParameterCount())
                        .map(Field::getType)
                        .toList()
                        .equals(List.of(constructor.getParameterTypes())))
                .filter(constructor -> namesAgree(constructor, fields))
                .findFirst()
                .map(constructor ->
                        new KotlinDataClass(constructor, fields.subList(0, constructor.getParameterCount())));
    }

    /**
     * The name in JSON. Where Jackson alone could write and read the property, this is the name that it used, so that earlier versions and
     * this one read each other's records.
     */
    String nameOf(Field field) {
        String name = field.getName();
        Optional<Method> getter = irregularGetter(field);
        if (getter.isEmpty()) {
            return name;
        }
        String accessor = getter.get().getName();
        if (accessor.equals(name)) {
            boolean isBoolean = field.getType() == boolean.class || field.getType() == Boolean.class;
            String shortName = Character.toLowerCase(name.charAt(2)) + name.substring(3);
            return isBoolean
                            && fields.stream()
                                    .noneMatch(other -> other.getName().equals(shortName))
                    ? shortName
                    : name;
        }
        boolean hasSetter = !Modifier.isFinal(field.getModifiers());
        return hasSetter && accessor.startsWith("get") ? name + accessor.substring(3 + name.length()) : name;
    }

    /** The getter of a property such as {@code isGift}, or one with the suffix of a value class or of {@code internal}. */
    Optional<Method> irregularGetter(Field field) {
        String name = field.getName();
        boolean prefixed = name.length() > 2 && name.startsWith("is") && !Character.isLowerCase(name.charAt(2));
        String getter = prefixed ? name : "get" + Character.toUpperCase(name.charAt(0)) + name.substring(1);
        return Stream.of(field.getDeclaringClass().getDeclaredMethods())
                .filter(method -> method.getParameterCount() == 0 && isNamed(method, getter))
                .filter(method -> prefixed || !method.getName().equals(getter))
                .findFirst();
    }

    /** The generated constructor that applies default values. It also takes one bit per parameter, and a marker. */
    Optional<Constructor<?>> constructorWithDefaults() {
        int count = fields.size();
        return Stream.of(constructor.getDeclaringClass().getDeclaredConstructors())
                .filter(other -> other.isSynthetic() && other.getParameterCount() == count + maskCount() + 1)
                .filter(other -> other.getParameterTypes()[count] == int.class
                        && Arrays.equals(
                                other.getParameterTypes(), 0, count, constructor.getParameterTypes(), 0, count))
                .findFirst();
    }

    int maskCount() {
        return (fields.size() + Integer.SIZE - 1) / Integer.SIZE;
    }

    /** Whether Jackson can create it with a no-argument constructor and setters, as earlier versions may have done. */
    boolean isBean() {
        return fields.stream().noneMatch(field -> Modifier.isFinal(field.getModifiers()))
                && Stream.of(constructor.getDeclaringClass().getDeclaredConstructors())
                        .anyMatch(other -> other.getParameterCount() == 0);
    }

    /** A class with a hand-written {@code copy} may declare its fields in another order. */
    private static boolean namesAgree(Constructor<?> constructor, List<Field> fields) {
        Parameter[] parameters = constructor.getParameters();
        return IntStream.range(0, parameters.length)
                .allMatch(i -> !parameters[i].isNamePresent()
                        || parameters[i].getName().equals(fields.get(i).getName()));
    }

    private static boolean hasCopyLike(Constructor<?> constructor) {
        return constructor.getParameterCount() > 0
                && Stream.of(constructor.getDeclaringClass().getDeclaredMethods())
                        .anyMatch(method -> isNamed(method, "copy")
                                && Arrays.equals(method.getParameterTypes(), constructor.getParameterTypes()));
    }

    private static boolean isNamed(Method method, String name) {
        String actual = method.getName();
        return !method.isSynthetic()
                && (actual.equals(name) || actual.startsWith(name + "-") || actual.startsWith(name + "$"));
    }
}
