package io.distlock.txn.autoconfigure.testcontext;

import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.txn.autoconfigure.ServiceList;
import io.distlock.txn.autoconfigure.TransactionEngines;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Keeps the existing tests of an application working once it lists services. Such tests have no secret, their stubs do not vote, and they
 * may empty their database or have none. The defaults have the lowest precedence, and do not apply if the context has a secret or sets {@code
 * distlock.txn.http.enabled}. It runs after all context customizers and before conditions are evaluated. Confined to the thread that starts the context.
 */
record TestDefaults(ConfigurableApplicationContext context) implements BeanDefinitionRegistryPostProcessor {

    private static final String SOURCE = ServiceList.TEST_DEFAULTS;
    private static final String HTTP = "distlock.txn.http.enabled";
    private static final String SECRET = "distlock.txn.secret";
    private static final String LOG_TYPE = "distlock.txn.log.type";

    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        if (isSet(HTTP) || hasSecret()) {
            return;
        }
        ConfigurableEnvironment environment = context.getEnvironment();
        Map<String, Object> defaults = new HashMap<>();
        if (!ServiceList.areListed(environment)) {
            String hidden = isSet(ServiceList.PROPERTY) ? "" : HiddenConfiguration.services(context);
            if (hidden.isBlank()) {
                return;
            }
            defaults.put(ServiceList.PROPERTY, hidden);
        }
        defaults.put(HTTP, "false");
        if (!isSet(LOG_TYPE)) {
            defaults.put(LOG_TYPE, "memory");
            defaults.put("distlock.txn.log.memory.allowed", "true");
            defaults.put("distlock.txn.log.scope", "shared"); // a service log needs the application's name
            defaults.put("distlock.txn.xa.startup-checks", "false"); // one database commits without preparing
        }
        environment.getPropertySources().addLast(new MapPropertySource(SOURCE, defaults));
    }

    /** A test slice has no transactions to warn about. */
    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        if (context.getEnvironment().getPropertySources().contains(SOURCE)
                && beans.getBeanNamesForType(TransactionEngines.class, false, false).length > 0) {
            ApplicationProblems.of(beans).report(TransactionProblem.TEST_DEFAULTS);
        }
    }

    /** The binder leaves a placeholder without a value as it is. */
    private boolean hasSecret() {
        Binder binder = Binder.get(context.getEnvironment());
        Map<String, String> keys = binder.bind("distlock.txn.http.keys", Bindable.mapOf(String.class, String.class))
                .orElseGet(Map::of);
        return Stream.concat(Stream.of(binder.bind(SECRET, String.class).orElseGet(() -> "")), keys.values().stream())
                .anyMatch(secret -> !secret.isBlank() && !secret.startsWith("${"));
    }

    private boolean isSet(String property) {
        return Binder.get(context.getEnvironment()).bind(property, String.class).isBound();
    }
}
