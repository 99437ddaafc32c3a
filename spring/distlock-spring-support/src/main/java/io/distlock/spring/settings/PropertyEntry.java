package io.distlock.spring.settings;

import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.util.ClassUtils;

/** The name of a property as one source spells it. */
public record PropertyEntry(PropertySource<?> source, String name) {

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^:${}]+)");
    private static final Pattern OWN_NAME = Pattern.compile("(?i)distlock[._][\\w.-]+");

    /** Returns the entries of all sources that can list their names, in order of precedence. */
    public static Stream<PropertyEntry> allOf(ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .flatMap(source -> source instanceof EnumerablePropertySource<?> listed
                        ? Stream.of(listed.getPropertyNames()).map(name -> new PropertyEntry(source, name))
                        : Stream.empty());
    }

    /** Whether this is an environment variable or a system property, which other programs also define and read. */
    public boolean isOfProcess() {
        return source instanceof SystemEnvironmentPropertySource || isSystemProperty();
    }

    /** Whether a placeholder in another property refers to this one. */
    public boolean isReferencedIn(ConfigurableEnvironment environment) {
        return allOf(environment).anyMatch(other -> refersTo(other.rawValue(), name));
    }

    /** Whether a placeholder in the class of a bean refers to the property, as in {@code @Value}. Reads the class file of every bean. */
    public static boolean isReferencedIn(ListableBeanFactory beans, String name) {
        return classFilesOf(beans).anyMatch(text -> refersTo(text, name));
    }

    /** Whether the class of a bean contains this name, in a placeholder or otherwise, as in a call of {@code System.getenv}. */
    boolean isNamedIn(ListableBeanFactory beans) {
        return classFilesOf(beans)
                .flatMap(text -> OWN_NAME.matcher(text).results())
                .map(found -> KnownProperty.withoutSeparators(found.group()))
                .anyMatch(KnownProperty.withoutSeparators(name)::equals);
    }

    /** Whether the application binds a prefix of this name. The general prefixes of Spring Boot and distlock do not count. */
    public boolean isBoundIn(ListableBeanFactory beans) {
        String uniform = NearestName.uniform(name.replace('[', '.') + ".");
        return Stream.of(beans.getBeanDefinitionNames())
                .flatMap(bean ->
                        Stream.ofNullable(beans.findAnnotationOnBean(bean, ConfigurationProperties.class, false)))
                .map(ConfigurationProperties::prefix)
                .filter(prefix -> !List.of("server", "distlock", "distlock.txn").contains(prefix))
                .anyMatch(prefix -> uniform.startsWith(NearestName.uniform(prefix + ".")));
    }

    /** YAML turns a section or list without content into a property. */
    public boolean isEmpty() {
        return List.of("", "{}", "[]").contains(rawValue());
    }

    boolean isSystemProperty() {
        return source.getName().equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
    }

    /** Does not call the suppliers of dynamic properties, which may start containers. */
    String rawValue() {
        return Objects.toString(
                source instanceof MapPropertySource map ? map.getSource().get(name) : source.getProperty(name), "");
    }

    private static boolean refersTo(String text, String name) {
        return PLACEHOLDER
                .matcher(text)
                .results()
                .map(placeholder -> KnownProperty.withoutSeparators(placeholder.group(1)))
                .anyMatch(KnownProperty.withoutSeparators(name)::equals);
    }

    /** Includes supertypes and composed annotations, whose placeholders also apply to a bean. */
    private static Stream<String> classFilesOf(ListableBeanFactory beans) {
        Set<Class<?>> types = new LinkedHashSet<>();
        for (String bean : beans.getBeanDefinitionNames()) {
            collect(beans.getType(bean, false), types);
        }
        return types.stream().map(PropertyEntry::classFileOf);
    }

    private static void collect(@Nullable Class<?> type, Set<Class<?>> types) {
        if (type == null || type.getClassLoader() == null || !types.add(type)) {
            return;
        }
        collect(type.getSuperclass(), types);
        Stream.of(type.getInterfaces()).forEach(supertype -> collect(supertype, types));
        annotationsIn(type).forEach(annotation -> collect(annotation.annotationType(), types));
    }

    private static List<Annotation> annotationsIn(Class<?> type) {
        try {
            return Stream.<AnnotatedElement>concat(Stream.of(type), Stream.of(type.getDeclaredMethods()))
                    .flatMap(element -> Stream.of(element.getDeclaredAnnotations()))
                    .toList();
        } catch (LinkageError optionalDependencyIsMissing) {
            return List.of();
        }
    }

    private static String classFileOf(Class<?> type) {
        try {
            return new ClassPathResource(ClassUtils.getClassFileName(type), type)
                    .getContentAsString(StandardCharsets.ISO_8859_1);
        } catch (IOException generatedClass) {
            return "";
        }
    }
}
