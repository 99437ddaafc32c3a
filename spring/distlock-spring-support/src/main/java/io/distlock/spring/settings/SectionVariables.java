package io.distlock.spring.settings;

import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.origin.OriginTrackedValue;
import org.springframework.boot.origin.SystemEnvironmentOrigin;
import org.springframework.context.ApplicationListener;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Lets environment variables set what has a dash in its name: {@code DISTLOCK_LOCKS_STOCK_ITEMS_LEASE_TIME} is {@code
 * distlock.locks.stock-items.lease-time}. Spring Boot understands that only where a file has the section too, as it does not know which
 * underscore ends the name. A subclass says what may follow the name, so the rest is the name. Stateless.
 */
public abstract class SectionVariables implements ApplicationListener<ApplicationEnvironmentPreparedEvent> {

    private static final String NAME_WITH_DASH = "[a-z0-9]+(-[a-z0-9]+)+";

    private final String sections;
    private final Class<? extends Record> type;

    /**
     * @param sections property that has a section for each name, as {@code distlock.locks}
     * @param type of a section
     */
    protected SectionVariables(String sections, Class<? extends Record> type) {
        this.sections = sections;
        this.type = type;
    }

    /**
     * What a variable sets.
     *
     * @param section its name, with a dash for each underscore
     * @param attribute as in a file, such as {@code lease-time}
     */
    public record Setting(String section, String attribute) {}

    @Override
    public final void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        addTo(event.getEnvironment());
    }

    /** Adds what the variables of the environment set, right behind them. */
    public final void addTo(ConfigurableEnvironment environment) {
        MutablePropertySources sources = environment.getPropertySources();
        for (PropertySource<?> source : sources.stream().toList()) {
            Map<String, Object> settings =
                    source instanceof SystemEnvironmentPropertySource variables ? settings(variables) : Map.of();
            if (!settings.isEmpty()) {
                sources.addAfter(
                        source.getName(),
                        new OriginTrackedMapPropertySource(source.getName() + " below " + sections, settings));
            }
        }
    }

    private Map<String, Object> settings(SystemEnvironmentPropertySource variables) {
        Map<String, Object> settings = new TreeMap<>();
        for (String variable : variables.getPropertyNames()) {
            Object value = variables.getProperty(variable);
            Setting setting = read(variable).orElse(null);
            if (value != null && setting != null && setting.section().matches(NAME_WITH_DASH)) {
                settings.put(
                        String.join(".", sections, setting.section(), setting.attribute()),
                        OriginTrackedValue.of(value, new SystemEnvironmentOrigin(variable)));
            }
        }
        return settings;
    }

    /** Empty for a variable that is none of these sections, or sets nothing that they have. */
    public final Optional<Setting> read(String variable) {
        String typed = variable.toLowerCase(Locale.ROOT);
        String start = sections.replace("-", "").replace('.', '_') + "_";
        if (!typed.startsWith(start)) {
            return Optional.empty();
        }
        List<String> parts = List.of(typed.substring(start.length()).split("_", -1));
        List<String> attributes = attributes("", type).toList();
        for (int end = 1; end < parts.size(); end++) { // the longest attribute first
            String rest = String.join("", parts.subList(end, parts.size()));
            Optional<String> attribute = attributes.stream()
                    .filter(known -> NearestName.uniform(known).replace(".", "").equals(rest))
                    .findFirst();
            if (attribute.isPresent()) {
                return Optional.of(new Setting(String.join("-", parts.subList(0, end)), attribute.get()));
            }
        }
        return Optional.empty();
    }

    private static Stream<String> attributes(String parent, Class<?> section) {
        return Arrays.stream(section.getRecordComponents()).flatMap(component -> attributes(parent, component));
    }

    private static Stream<String> attributes(String parent, RecordComponent component) {
        String name = parent + DataObjectPropertyName.toDashedForm(component.getName());
        return component.getType().isRecord() ? attributes(name + ".", component.getType()) : Stream.of(name);
    }
}
