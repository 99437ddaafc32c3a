package io.distlock.generated;

import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Finds what code that uses reflection can read from the application's own beans. */
final class BeanFields {

    private BeanFields() {}

    /** Returns the fields that have a value, as {@code bean.field}. A proxy that was created without a constructor has none. */
    static List<String> of(ConfigurableListableBeanFactory beans, Class<?> excluded) {
        List<String> fields = new ArrayList<>();
        for (String name : beans.getBeanDefinitionNames()) {
            String configuration = beans.getBeanDefinition(name).getFactoryBeanName();
            if (configuration != null && isOwn(beans.getBean(configuration)) && !beans.isTypeMatch(name, excluded)) {
                Object bean = beans.getBean(name);
                ReflectionUtils.doWithFields(
                        ClassUtils.getUserClass(bean),
                        field -> {
                            if (field.trySetAccessible() && field.get(bean) != null) {
                                fields.add(name + "." + field.getName());
                            }
                        },
                        field -> !Modifier.isStatic(field.getModifiers()));
            }
        }
        return fields;
    }

    private static boolean isOwn(Object configuration) {
        return configuration instanceof Beans || configuration instanceof CacheBeans;
    }
}
