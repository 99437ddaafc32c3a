package io.distlock.spring.settings;

import io.distlock.diagnostics.ActionPolicy;
import io.distlock.diagnostics.Problems;
import io.distlock.spring.ConfigurationException;
import java.util.List;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.SingletonBeanRegistry;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;

/**
 * Provides the one {@link Problems} of an application context. It is registered on first use instead of being defined as a bean, because
 * listeners, post-processors and the binding of properties need it before beans are created. Stateless.
 */
public final class ApplicationProblems {

    private static final String BEAN = "distlockProblems";
    private static final String ENVIRONMENT = ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME;

    private ApplicationProblems() {}

    public static Problems of(BeanFactory beans) {
        if (beans instanceof ConfigurableApplicationContext context) {
            return of(context.getBeanFactory());
        }
        if (!(beans instanceof SingletonBeanRegistry singletons)) {
            return create(new StandardEnvironment());
        }
        if (singletons.getSingleton(BEAN) instanceof Problems registered) {
            return registered;
        }
        Problems created = create(
                singletons.getSingleton(ENVIRONMENT) instanceof Environment environment
                        ? environment
                        : new StandardEnvironment());
        try {
            singletons.registerSingleton(BEAN, created);
            return created;
        } catch (IllegalStateException registeredByAnotherThread) {
            return beans.getBean(BEAN, Problems.class);
        }
    }

    /** Creates a reporter that no context shares. */
    public static Problems create(Environment environment) {
        return new Problems(() -> policyOf(environment), ConfigurationException::new, System::nanoTime);
    }

    static ActionPolicy policyOf(Environment environment) {
        return ActionPolicy.of(
                name -> listOf(environment, name),
                ValueBindHandler.booleanOf(environment, ActionPolicy.STRICT).orElse(true));
    }

    static List<String> listOf(Environment environment, String property) {
        return Binder.get(environment).bind(property, Bindable.listOf(String.class)).orElse(List.of()).stream()
                .map(String::strip)
                .filter(entry -> !entry.isEmpty())
                .toList();
    }
}
