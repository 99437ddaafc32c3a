package io.distlock.spring;

import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.core.env.Environment;

/** Finds out what an application has configured, without binding it. */
public final class ConfiguredProperties {

    private static final int UNSET = Integer.MAX_VALUE;

    private ConfiguredProperties() {}

    /** Whether the property or one below it is set. */
    public static boolean isSet(String property, Environment environment) {
        return rankOf(property, environment) != UNSET;
    }

    /** Whether the property is set in a source that precedes every source of the other property. */
    public static boolean precedes(String property, String other, Environment environment) {
        return rankOf(property, environment) < rankOf(other, environment);
    }

    private static int rankOf(String property, Environment environment) {
        ConfigurationPropertyName name = ConfigurationPropertyName.of(property);
        int rank = 0;
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (source.getConfigurationProperty(name) != null
                    || source.containsDescendantOf(name) == ConfigurationPropertyState.PRESENT) {
                return rank;
            }
            rank++;
        }
        return UNSET;
    }
}
