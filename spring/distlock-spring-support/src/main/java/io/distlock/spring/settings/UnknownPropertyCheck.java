package io.distlock.spring.settings;

import io.distlock.diagnostics.ActionPolicy;
import io.distlock.diagnostics.catalog.ConfigProblem;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.NativeDetector;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Reports properties below {@code distlock} that nothing binds and no placeholder refers to. Runs before beans are created, because a
 * misspelled name often explains a later failure. Never reports values, which may be secrets.
 */
final class UnknownPropertyCheck implements BeanFactoryPostProcessor {

    private static final Log logger = LogFactory.getLog(UnknownPropertyCheck.class);
    private static final Pattern NAME = Pattern.compile("(?i)distlock[._\\[].*[a-z0-9].*");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^:${}]+)");

    private final ConfigurableEnvironment environment;

    UnknownPropertyCheck(ConfigurableEnvironment environment) {
        this.environment = environment;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        if (NativeDetector.inNativeImage()) {
            return;
        }
        List<KnownProperty> known = new ArrayList<>(KnownProperties.ofBeans(beans));
        List<Entry> candidates = entries()
                .filter(entry -> NAME.matcher(entry.name()).matches() && !entry.isIn(known))
                .toList();
        if (candidates.isEmpty()) {
            return;
        }
        List<KnownProperty> documented = KnownProperties.ofMetadata(Objects.requireNonNullElse(
                beans.getBeanClassLoader(), getClass().getClassLoader()));
        if (documented.isEmpty()) {
            logger.info(
                    "Property names are not checked: the configuration metadata of distlock is not on the class path");
            return;
        }
        known.addAll(documented);
        String unknown = candidates.stream()
                .filter(entry -> !entry.isIn(known) && entry.isMeantFor(known))
                .filter(entry -> !entry.isEmpty() && !isReferenced(entry))
                .map(entry -> entry.describe(known))
                .distinct()
                .collect(Collectors.joining(" "));
        if (!unknown.isEmpty()) {
            ApplicationProblems.of(beans).reportAtStartup(ConfigProblem.UNKNOWN_PROPERTY, unknown);
        }
    }

    private Stream<Entry> entries() {
        return environment.getPropertySources().stream()
                .flatMap(source -> source instanceof EnumerablePropertySource<?> listed
                        ? Stream.of(listed.getPropertyNames()).map(name -> new Entry(source, name))
                        : Stream.empty());
    }

    private boolean isReferenced(Entry entry) {
        return entries()
                .flatMap(other -> PLACEHOLDER.matcher(other.rawValue()).results())
                .map(placeholder -> KnownProperty.withoutSeparators(placeholder.group(1)))
                .anyMatch(KnownProperty.withoutSeparators(entry.name())::equals);
    }

    private record Entry(PropertySource<?> source, String name) {

        boolean isIn(List<KnownProperty> known) {
            List<String> elements = elements();
            return name.equals(ActionPolicy.STRICT)
                    || known.stream()
                            .anyMatch(property ->
                                    isVariable() ? property.matchesVariable(name) : property.matches(elements));
        }

        /** Other tools also define variables and system properties with this prefix, as Kubernetes does for each service. */
        boolean isMeantFor(List<KnownProperty> known) {
            if (known.stream().anyMatch(property -> property.resembles(name))) {
                return true;
            }
            if (source.getName().equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME)) {
                String section = elements().stream().limit(2).collect(Collectors.joining(".", "", "."));
                return known.stream().anyMatch(property -> property.name().startsWith(section));
            }
            return !isVariable();
        }

        /** YAML turns a section without content into a property. */
        boolean isEmpty() {
            return rawValue().isEmpty() || rawValue().equals("{}");
        }

        /** Does not call the suppliers of dynamic properties, which may start containers. */
        String rawValue() {
            return Objects.toString(
                    source instanceof MapPropertySource map ? map.getSource().get(name) : source.getProperty(name), "");
        }

        String describe(List<KnownProperty> known) {
            List<String> elements = elements();
            List<String> names = known.stream()
                    .map(property -> property.withKeysOf(elements))
                    .toList();
            // A name under a wrong section usually keeps its last element.
            String last = NearestName.uniform("." + elements.get(elements.size() - 1));
            List<String> sameEnding = names.stream()
                    .filter(other -> NearestName.uniform(other).endsWith(last))
                    .toList();
            // No edit distance relates the word to its abbreviation.
            String typed = String.join(".", elements).replaceFirst("^distlock\\.transactions?\\.", "distlock.txn.");
            return "%s is not a known property and has no effect; the nearest name is %s."
                    .formatted(
                            name,
                            NearestName.of(typed, names)
                                    .or(() -> NearestName.closest(typed, sameEnding))
                                    .or(() -> NearestName.closest(typed, names))
                                    .orElseThrow());
        }

        private boolean isVariable() {
            return source instanceof SystemEnvironmentPropertySource && !name.contains(".");
        }

        private List<String> elements() {
            ConfigurationPropertyName parsed = ConfigurationPropertyName.adapt(name, isVariable() ? '_' : '.');
            return IntStream.range(0, parsed.getNumberOfElements())
                    .mapToObj(i -> parsed.getElement(i, ConfigurationPropertyName.Form.DASHED)
                            .replace('/', '-'))
                    .toList();
        }
    }
}
