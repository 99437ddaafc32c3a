package io.distlock.spring.settings;

import io.distlock.spring.ConfigurationException;
import java.util.Optional;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.core.env.Environment;

/** Reads a boolean property before properties are bound. Stateless. */
public final class BooleanProperty {

    private BooleanProperty() {}

    /**
     * Returns the value, or empty if the property is missing or blank.
     *
     * @throws ConfigurationException if the value is not a boolean
     */
    public static Optional<Boolean> read(Environment environment, String name) {
        // as text: YAML reads 1 as a number, which has no converter to Boolean
        return parse(name, environment.getProperty(name, ""));
    }

    static Optional<Boolean> parse(String name, String text) {
        try {
            return Optional.ofNullable(
                    DefaultConversionService.getSharedInstance().convert(text, Boolean.class));
        } catch (ConversionException e) {
            throw new ConfigurationException(
                    "%s is '%s', which is not a boolean".formatted(name, text),
                    "Set %s to true or false.".formatted(name));
        }
    }
}
