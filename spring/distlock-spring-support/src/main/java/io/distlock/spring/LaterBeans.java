package io.distlock.spring;

import java.lang.reflect.Modifier;
import java.util.LinkedHashSet;
import java.util.Set;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Looks at beans that do not exist when the context has started, such as lazy and scoped ones, so that their mistakes show at once. Not at
 * infrastructure, which most of them are.
 */
public final class LaterBeans {

    private LaterBeans() {}

    /** Their classes, as far as they are known. Makes no bean. */
    public static Set<Class<?>> types(ConfigurableListableBeanFactory beans) {
        Set<Class<?>> types = new LinkedHashSet<>();
        for (String name : beans.getBeanDefinitionNames()) {
            BeanDefinition bean = beans.getBeanDefinition(name);
            if (!beans.containsSingleton(name)
                    && !bean.isAbstract()
                    && bean.getRole() != BeanDefinition.ROLE_INFRASTRUCTURE) {
                addType(name, beans, types);
            }
        }
        return types;
    }

    /** Adds none for an interface, as its annotations may not be those of the bean. */
    private static void addType(String name, ConfigurableListableBeanFactory beans, Set<Class<?>> types) {
        try {
            Class<?> known = beans.getType(name, false);
            Class<?> type = known == null ? Object.class : ClassUtils.getUserClass(known);
            if (!Modifier.isAbstract(type.getModifiers()) // interfaces are abstract
                    && ReflectionUtils.getAllDeclaredMethods(type).length > 0) {
                types.add(type);
            }
        } catch (BeansException | IllegalStateException | LinkageError e) {
            // says so itself when it is needed, which may be never
        }
    }
}
