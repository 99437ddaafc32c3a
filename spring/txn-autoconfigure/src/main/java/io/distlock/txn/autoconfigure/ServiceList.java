package io.distlock.txn.autoconfigure;

import io.distlock.spring.settings.ValueBindHandler;
import java.util.List;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/** Reads {@code distlock.txn.services}, which selects the defaults for a system of services, before properties are bound. */
public final class ServiceList {

    public static final String PROPERTY = "distlock.txn.services";
    public static final String INDEPENDENT = "distlock.txn.independent-services";

    /** The property source with which a test that has no secret runs without the other services. */
    public static final String TEST_DEFAULTS = "distlockTestDefaults";

    /** The property source with which {@code @AutoConfigureTestTransactions} does the same. */
    public static final String TEST_TRANSACTIONS = "io.distlock.txn.test.AutoConfigureTestTransactions";

    private static final Pattern NAME = Pattern.compile("[\\w.-]{1,48}");

    private ServiceList() {}

    public static boolean areListed(Environment environment) {
        return Binder.get(environment).bind(PROPERTY, Bindable.listOf(String.class)).orElse(List.of()).stream()
                .anyMatch(name -> !name.isBlank());
    }

    /** Whether transactions are propagated to other services and accepted from them. */
    public static boolean areReachable(Environment environment) {
        return ValueBindHandler.booleanOf(environment, "distlock.txn.http.enabled")
                .orElseGet(() -> areListed(environment));
    }

    /** Whether the application has explicitly turned that off. */
    public static boolean areDisabled(Environment environment) {
        return !ValueBindHandler.booleanOf(environment, "distlock.txn.http.enabled")
                .orElse(true);
    }

    /** Whether the test support lets mocks and stubs replace the other services. */
    public static boolean areReplacedInTest(Environment environment) {
        return environment instanceof ConfigurableEnvironment test
                && (test.getPropertySources().contains(TEST_DEFAULTS)
                        || test.getPropertySources().contains(TEST_TRANSACTIONS));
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
