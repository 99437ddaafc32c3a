package io.distlock.txn.autoconfigure;

import io.distlock.spring.settings.BooleanProperty;
import io.distlock.spring.settings.StrictMode;
import java.util.List;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Reads {@code distlock.txn.services}, which selects the defaults for a system of services, before properties are bound. */
public final class ServiceList {

    public static final String PROPERTY = "distlock.txn.services";
    public static final String INDEPENDENT = "distlock.txn.independent-services";

    private static final Pattern NAME = Pattern.compile("[\\w.-]{1,48}");

    private ServiceList() {}

    public static boolean areListed(Environment environment) {
        return Binder.get(environment).bind(PROPERTY, Bindable.listOf(String.class)).orElse(List.of()).stream()
                .anyMatch(name -> !name.isBlank());
    }

    /** Whether transactions are propagated to other services and accepted from them. */
    public static boolean areReachable(Environment environment) {
        return BooleanProperty.read(environment, "distlock.txn.http.enabled").orElseGet(() -> areListed(environment));
    }

    /** Whether the application's own pools join distributed transactions, without JTA. */
    public static boolean joinConnections(Environment environment) {
        return areListed(environment)
                && !BooleanProperty.read(environment, "distlock.txn.xa.enabled").orElse(false)
                && BooleanProperty.read(environment, "distlock.txn.local.enabled")
                        .orElse(true);
    }

    /** Reports work that would not be atomic. With listed services, it rejects such work by default. */
    public static StrictMode atomicity(Environment environment) {
        return areListed(environment) ? StrictMode.impliedBy(PROPERTY, environment) : StrictMode.of(environment);
    }

    /** Trims and checks the bound names. */
    static List<String> names(String property, List<String> listed) {
        List<String> names = listed.stream()
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList();
        for (String name : names) {
            if (!NAME.matcher(name).matches()) {
                throw new TransactionConfigurationException(
                        "%s contains '%s', which is not the name of a service"
                                .formatted(property, OutsideText.of(name)),
                        "Separate the names with ASCII commas, as in: order, stock. A name has up to 48 ASCII letters, digits, dots,"
                                + " hyphens and underscores.");
            }
        }
        return names;
    }
}
