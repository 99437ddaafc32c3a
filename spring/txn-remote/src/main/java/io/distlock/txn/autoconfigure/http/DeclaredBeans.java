package io.distlock.txn.autoconfigure.http;

import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.spring.settings.ApplicationProblems;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.ResolvableType;

/** Reads how beans are declared, so that a post-processor never replaces a bean with an object of another type. */
public record DeclaredBeans(ConfigurableListableBeanFactory beans) {

    /** Whether the bean is declared as the interface, without narrowing its type parameters. */
    public boolean isDeclaredAs(String name, Class<?> api) {
        if (!beans.containsBeanDefinition(name)) {
            return false;
        }
        RootBeanDefinition definition = definition(name);
        Method factory = definition.getResolvedFactoryMethod();
        ResolvableType declared = factory != null
                ? ResolvableType.forMethodReturnType(factory)
                : ResolvableType.forClass(definition.hasBeanClass() ? definition.getBeanClass() : null);
        Class<?>[] bounds = ResolvableType.forClass(api).resolveGenerics(Object.class);
        return api.equals(declared.resolve())
                && Stream.of(declared.resolveGenerics())
                        .filter(Objects::nonNull)
                        .allMatch(argument -> Stream.of(bounds).anyMatch(argument::isAssignableFrom));
    }

    /** Whether there is exactly one bean of the interface, and only a primary bean next to it can take its place. */
    public boolean needsPrimary(Class<?> api) {
        String[] names = beans.getBeanNamesForType(api, true, false);
        if (names.length != 1 || !beans.containsBeanDefinition(names[0])) {
            return false;
        }
        RootBeanDefinition definition = definition(names[0]);
        return !isDeclaredAs(names[0], api)
                && !definition.isPrimary()
                && definition.isAutowireCandidate()
                && definition.isDefaultCandidate();
    }

    /** Whether Spring Boot has auto-configured the bean, and only its own customizers can have changed it. */
    public boolean isBootDefault(String name, Class<?> customizer) {
        return isFromBoot(name)
                && Stream.of(beans.getBeanNamesForType(customizer, true, false)).allMatch(this::isFromBoot);
    }

    /**
     * Warns about a builder bean whose clients may follow a redirect with the signed context of a call.
     *
     * @param primary name of the bean that is decorated in place of one with a specific type
     * @param obeysSettings whether the builder is known to disable redirects when its settings say so
     */
    public void checkRedirects(String name, Class<?> api, String primary, boolean obeysSettings) {
        if (name.equals(primary)) {
            return; // the bean behind it is reported
        }

        if (!isDeclaredAs(name, api) && !beans.containsBeanDefinition(primary)) {
            ApplicationProblems.of(beans).reportAtStartup(CallProblem.BUILDER_TYPE, name, api.getSimpleName());
        } else if (!obeysSettings) {
            ApplicationProblems.of(beans).reportAtStartup(CallProblem.REDIRECTS, name, api.getSimpleName());
        }
    }

    private boolean isFromBoot(String name) {
        return beans.containsBeanDefinition(name)
                && String.valueOf(definition(name).getFactoryBeanName()).startsWith("org.springframework.boot.");
    }

    private RootBeanDefinition definition(String name) {
        return (RootBeanDefinition) beans.getMergedBeanDefinition(name);
    }
}
