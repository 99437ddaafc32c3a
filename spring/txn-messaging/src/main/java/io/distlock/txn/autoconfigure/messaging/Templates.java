package io.distlock.txn.autoconfigure.messaging;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanNotOfRequiredTypeException;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.function.SingletonSupplier;

/** Finds the application's template beans of one type. Thread-safe. */
final class Templates<T> {

    private final Class<T> type;
    private final ConfigurableListableBeanFactory beans;
    private final String remedyForNone;
    private final SingletonSupplier<String> defaultName = SingletonSupplier.of(this::findDefaultName);

    Templates(Class<T> type, ConfigurableListableBeanFactory beans) {
        this(type, beans, "");
    }

    /** @param remedyForNone says how to get a template, if the library does not create one by default */
    Templates(Class<T> type, ConfigurableListableBeanFactory beans, String remedyForNone) {
        this.remedyForNone = remedyForNone;
        this.type = type;
        this.beans = beans;
    }

    /** Returns a part of a template, or rejects the message. Test doubles lack these parts, and would never see the message anyway. */
    static <P> P required(@Nullable P part, String problem) {
        if (part == null) {
            throw new IllegalArgumentException(problem
                    + ". Transactional messages only take their settings from a template, so a mock cannot receive them. In a test"
                    + " without a broker, use @RecordMessages from txn-test");
        }
        return part;
    }

    /** Returns the given name, or that of the only or primary bean. */
    String nameOf(@Nullable String requested) {
        return requested == null ? defaultName.obtain() : requested;
    }

    T get(String name) {
        try {
            return beans.getBean(name, type);
        } catch (NoSuchBeanDefinitionException | BeanNotOfRequiredTypeException e) {
            throw new IllegalArgumentException(
                    "There is no %s bean named '%s'. The application has: %s"
                            .formatted(type.getSimpleName(), name, all()),
                    e);
        }
    }

    private String findDefaultName() {
        try {
            return beans.resolveNamedBean(type).getBeanName();
        } catch (NoSuchBeanDefinitionException e) {
            String remedy = beans.getBeanNamesForType(type).length == 0 && !remedyForNone.isEmpty()
                    ? remedyForNone
                    : "Name one with withTemplate(), or make one @Primary";
            throw new IllegalArgumentException(
                    "The message needs one %s bean, and the application has: %s. %s"
                            .formatted(type.getSimpleName(), all(), remedy),
                    e);
        }
    }

    private String all() {
        String[] names = beans.getBeanNamesForType(type);
        return names.length == 0 ? "none" : String.join(", ", names);
    }
}
