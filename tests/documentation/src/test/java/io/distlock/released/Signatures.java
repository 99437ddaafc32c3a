package io.distlock.released;

import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.springframework.boot.autoconfigure.AutoConfiguration;

/**
 * What programs can say of a type, a line each: what it is, its constructors, fields and methods, inherited ones of ours too, and the
 * defaults of an annotation. What must be implemented begins with {@code abstract}.
 */
final class Signatures {

    private static final String OURS = "io.distlock.";
    private static final Set<String> OF_EVERY_OBJECT = Set.of("equals", "hashCode", "toString");

    private Signatures() {}

    static List<String> of(Class<?> type) {
        if (type.isAnnotationPresent(AutoConfiguration.class)) {
            return List.of(type.getName() + " can be excluded by its name");
        }
        List<String> lines = new ArrayList<>();
        supertypes(type).forEach(parent -> lines.add("%s is %s".formatted(type.getName(), parent.getName())));
        Arrays.stream(type.getDeclaredConstructors())
                .filter(Signatures::isSeen)
                .filter(constructor -> !type.isEnum())
                .forEach(constructor -> lines.add(text(constructor, type.getName())));
        Arrays.stream(type.getFields())
                .filter(field -> isOurs(field.getDeclaringClass()))
                .forEach(field -> lines.add(text(field, type)));
        methods(type).forEach(method -> lines.add(text(method, type)));
        return lines.stream().distinct().sorted().toList();
    }

    /** Also what only subclasses may call. */
    private static Stream<Method> methods(Class<?> type) {
        Stream<Method> inherited =
                Arrays.stream(type.getMethods()).filter(method -> isOurs(method.getDeclaringClass()));
        Stream<Method> forSubclasses = Arrays.stream(type.getDeclaredMethods())
                .filter(method ->
                        Modifier.isProtected(method.getModifiers()) && !Modifier.isFinal(type.getModifiers()));
        return Stream.concat(inherited, forSubclasses)
                .filter(method -> !method.isSynthetic() && !isTest(method))
                .filter(method -> !OF_EVERY_OBJECT.contains(method.getName()));
    }

    /** The test methods of the TCK are not API. */
    private static boolean isTest(Method method) {
        return AnnotationSupport.isAnnotated(method, Testable.class);
    }

    private static boolean isSeen(Constructor<?> constructor) {
        int modifiers = constructor.getModifiers();
        boolean forSubclasses = Modifier.isProtected(modifiers)
                && !Modifier.isFinal(constructor.getDeclaringClass().getModifiers());
        return Modifier.isPublic(modifiers) || forSubclasses;
    }

    private static Stream<Class<?>> supertypes(Class<?> type) {
        Class<?> parent = type.getSuperclass();
        Stream<Class<?>> direct = Stream.concat(
                parent == null || parent == Object.class ? Stream.empty() : Stream.of(parent),
                Arrays.stream(type.getInterfaces()));
        return direct.flatMap(each -> isOurs(each)
                ? Stream.concat(
                        Modifier.isPublic(each.getModifiers()) ? Stream.of(each) : Stream.empty(), supertypes(each))
                : Stream.of(each));
    }

    private static String text(Field field, Class<?> type) {
        return "%s%s %s.%s"
                .formatted(
                        isStatic(field.getModifiers()),
                        field.getGenericType().getTypeName(),
                        type.getName(),
                        field.getName());
    }

    private static String text(Method method, Class<?> type) {
        String must = Modifier.isAbstract(method.getModifiers()) && method.getDefaultValue() == null ? "abstract " : "";
        return must
                + isStatic(method.getModifiers())
                + method.getGenericReturnType().getTypeName()
                + " "
                + text(method, type.getName() + "." + method.getName())
                + defaultValue(method.getDefaultValue());
    }

    private static String text(Executable executable, String name) {
        String parameters = Arrays.stream(executable.getGenericParameterTypes())
                .map(Type::getTypeName)
                .collect(Collectors.joining(", ", "(", ")"));
        String exceptions = Arrays.stream(executable.getExceptionTypes())
                .filter(exception -> !RuntimeException.class.isAssignableFrom(exception))
                .map(Class::getName)
                .collect(Collectors.joining(", "));
        return name + parameters + (exceptions.isEmpty() ? "" : " throws " + exceptions);
    }

    private static String defaultValue(@Nullable Object value) {
        if (value == null) {
            return "";
        }
        return " default " + (value instanceof Object[] values ? Arrays.toString(values) : "\"" + value + "\"");
    }

    private static String isStatic(int modifiers) {
        return Modifier.isStatic(modifiers) ? "static " : "";
    }

    private static boolean isOurs(Class<?> type) {
        return type.getName().startsWith(OURS);
    }
}
