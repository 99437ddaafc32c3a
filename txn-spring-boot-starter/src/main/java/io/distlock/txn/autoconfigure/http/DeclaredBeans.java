package io.distlock.txn.autoconfigure.http;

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

    /** Whether Spring Boot has auto-configured the bean, and no customizer can have changed it. */
    public boolean isBootDefault(String name, Class<?> customizer) {
        return String.valueOf(definition(name).getFactoryBeanName()).startsWith("org.springframework.boot.")
                && beans.getBeanNamesForType(customizer, true, false).length == 0;
    }

    private RootBeanDefinition definition(String name) {
        return (RootBeanDefinition) beans.getMergedBeanDefinition(name);
    }
}
