package io.distlock.spring;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Refuses secrets and addresses that still have a placeholder in them. Binding keeps the text of one that has no value, so whoever reads
 * the configuration would know the secret.
 */
public final class UnresolvedPlaceholders {

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[^}]*}");

    private UnresolvedPlaceholders() {}

    /**
     * Looks at the value of a property.
     *
     * @throws ConfigurationException if there is one; names the placeholder and not the rest
     */
    public static void refuse(String property, @Nullable String value) {
        if (value == null) {
            return;
        }
        Matcher found = PLACEHOLDER.matcher(value);
        if (found.find()) {
            throw new ConfigurationException(
                    "%s has the placeholder %s, which has no value here".formatted(property, found.group()),
                    "Set what it stands for, such as the environment variable, or correct its name.");
        }
    }
}
