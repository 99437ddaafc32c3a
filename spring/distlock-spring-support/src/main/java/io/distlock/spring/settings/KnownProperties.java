package io.distlock.spring.settings;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.RecordComponent;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.core.ResolvableType;
import org.springframework.core.io.UrlResource;
import org.springframework.util.ClassUtils;

/** Discovers the properties below {@code distlock}. Stateless. */
final class KnownProperties {

    private static final String METADATA = "META-INF/spring-configuration-metadata.json";

    /** The configuration processor writes the type directly after the name. A JSON library may not be available. */
    private static final Pattern ENTRY =
            Pattern.compile("\"name\":\\s*\"(distlock\\.[a-z0-9.-]+)\",\\s*\"type\":\\s*\"([^\"]+)\"");

    private static final Pattern MAP = Pattern.compile("java\\.util\\.Map<[^,]+,(.+)>");

    /** The prefixes that have a metadata file of their own, with a class of their module. */
    private static final Map<String, String> MODULES = Map.of(
            "distlock.txn.http.", "io.distlock.txn.autoconfigure.http.HttpBranchProperties",
            "distlock.txn.messages.", "io.distlock.txn.autoconfigure.messaging.TransactionalMessagesProperties");

    private KnownProperties() {}

    /** The properties of {@link ConfigurationProperties} beans, which are not created. A third-party bean owns its whole prefix. */
    static List<KnownProperty> ofBeans(ListableBeanFactory beans) {
        List<KnownProperty> known = new ArrayList<>();
        for (String bean : beans.getBeanDefinitionNames()) {
            Class<?> type = beans.getType(bean, false);
            ConfigurationProperties annotation = beans.findAnnotationOnBean(bean, ConfigurationProperties.class, false);
            if (type != null && annotation != null && (annotation.prefix() + ".").startsWith("distlock.")) {
                if (type.isRecord() && type.getName().startsWith("io.distlock.")) {
                    add(known, annotation.prefix(), ResolvableType.forClass(type));
                } else {
                    known.add(new KnownProperty(annotation.prefix() + ".**", false));
                }
            }
        }
        return known;
    }

    /** The properties in the configuration metadata, which includes those of disabled features. */
    static List<KnownProperty> ofMetadata(ClassLoader loader) {
        List<KnownProperty> known = new ArrayList<>();
        try {
            for (URL file : Collections.list(loader.getResources(METADATA))) {
                // Spring Boot's own files are large, and a Reader decodes them much more slowly.
                Matcher entry = ENTRY.matcher(
                        new String(new UrlResource(file).getContentAsByteArray(), StandardCharsets.UTF_8));
                while (entry.find()) {
                    add(known, entry.group(1), resolve(entry.group(2), loader));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read " + METADATA, e);
        }
        if (!known.isEmpty()) {
            addModulesWithoutMetadata(known, loader);
        }
        return known;
    }

    /** The number of elements at the start of a name that can identify its module. */
    static int prefixLengthOf(String name) {
        return MODULES.keySet().stream().anyMatch(name::startsWith) ? 3 : 2;
    }

    /** A shaded jar keeps only one metadata file, so any name below the prefixes of the others may be valid. */
    private static void addModulesWithoutMetadata(List<KnownProperty> known, ClassLoader loader) {
        MODULES.forEach((prefix, type) -> {
            if (known.stream().noneMatch(property -> property.name().startsWith(prefix))
                    && ClassUtils.isPresent(type, loader)) {
                known.add(new KnownProperty(prefix + "**", false));
            }
        });
    }

    private static ResolvableType resolve(String type, ClassLoader loader) {
        Matcher map = MAP.matcher(type);
        if (map.matches()) {
            return ResolvableType.forClassWithGenerics(
                    Map.class, ResolvableType.forClass(String.class), resolve(map.group(1), loader));
        }
        String raw = type.replaceFirst("<.*", "");
        return ResolvableType.forClass(
                ClassUtils.isPresent(raw, loader) ? ClassUtils.resolveClassName(raw, loader) : Object.class);
    }

    private static void add(List<KnownProperty> known, String name, ResolvableType type) {
        Class<?> raw = type.toClass();
        if (Map.class.isAssignableFrom(raw)) {
            ResolvableType value = type.asMap().getGeneric(1);
            add(known, name + (value.toClass().isRecord() ? ".*" : ".**"), value);
        } else if (raw.isRecord()) {
            addComponents(known, name, raw);
        } else {
            known.add(new KnownProperty(name, Collection.class.isAssignableFrom(raw)));
        }
    }

    private static void addComponents(List<KnownProperty> known, String prefix, Class<?> type) {
        try {
            for (RecordComponent component : type.getRecordComponents()) {
                add(
                        known,
                        prefix + "." + DataObjectPropertyName.toDashedForm(component.getName()),
                        ResolvableType.forType(component.getGenericType()));
            }
        } catch (LinkageError | TypeNotPresentException optionalDependencyIsMissing) {
            known.add(new KnownProperty(prefix + ".**", false));
        }
    }
}
