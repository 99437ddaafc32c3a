package io.distlock.txn.test;

import io.distlock.txn.autoconfigure.ServiceList;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.util.ClassUtils;

/**
 * Lets an application that lists services run without them and without its database. Its properties override the application's, but not
 * those of the test. It runs after all context customizers and before conditions are evaluated. Confined to the thread that starts the
 * context.
 */
final class SingleServiceProperties implements BeanDefinitionRegistryPostProcessor {

    private static final String URL = "spring.datasource.url";

    private final ConfigurableEnvironment environment;

    /** This is no record, because Spring publishes its text as a startup tag, and that of an environment can have values. */
    SingleServiceProperties(ConfigurableEnvironment environment) {
        this.environment = environment;
    }

    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        if (!ServiceList.areListed(environment)) {
            return;
        }
        Map<String, Object> properties = new HashMap<>();
        properties.put("distlock.txn.http.enabled", "false");
        String embedded = "jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1;DB_CLOSE_ON_EXIT=FALSE".formatted(UUID.randomUUID());
        if (replacesDatabase()) {
            properties.put(URL, embedded);
        }
        environment
                .getPropertySources()
                .addBefore(
                        StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME,
                        new MapPropertySource(ServiceList.TEST_TRANSACTIONS, properties));
        if (embedded.equals(read(URL))) {
            properties.put("spring.datasource.driver-class-name", ""); // the URL then selects the driver
        }
    }

    /** Leaves the choice to {@code @AutoConfigureTestDatabase}, and keeps the URLs of H2 and Testcontainers. */
    private boolean replacesDatabase() {
        String url = read(URL);
        return ClassUtils.isPresent("org.h2.Driver", null)
                && read("spring.test.database.replace").isEmpty()
                && !url.startsWith("jdbc:h2:")
                && !url.startsWith("jdbc:tc:");
    }

    /** Tolerates placeholders that only a deployment resolves. */
    private String read(String property) {
        return Binder.get(environment).bind(property, String.class).orElseGet(() -> "");
    }
}
