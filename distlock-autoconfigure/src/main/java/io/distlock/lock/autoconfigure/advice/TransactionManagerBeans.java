package io.distlock.lock.autoconfigure.advice;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.ConfigurableTransactionManager;

/**
 * Finds the transaction managers that accept listeners, including those that are created after startup. A lookup by type misses a lazy bean
 * that declares a more general type, as Spring Boot's JPA manager does. Thread-safe.
 */
public final class TransactionManagerBeans implements BeanPostProcessor {

    private final ListableBeanFactory beans;

    /** The latest instance of each bean. Guarded by this, as are the actions. */
    private final Map<String, ConfigurableTransactionManager> managers = new LinkedHashMap<>();

    private final List<BiConsumer<String, ConfigurableTransactionManager>> actions = new ArrayList<>();

    TransactionManagerBeans(ListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Applies an action to the name and instance of each manager, now or when it is created. Each gets the actions in the order of these calls. */
    public void forEach(BiConsumer<String, ConfigurableTransactionManager> action) {
        // Registered instances, early beans and those of a parent context bypass this post-processor.
        Map<String, ConfigurableTransactionManager> found = BeanFactoryUtils.beansOfTypeIncludingAncestors(
                beans, ConfigurableTransactionManager.class, false, true);
        synchronized (this) {
            found.forEach((name, manager) -> {
                if (!(manager instanceof ScopedObject)) {
                    managers.putIfAbsent(name, manager);
                }
            });
            actions.add(action);
            managers.forEach(action);
        }
    }

    /** Skips a scoped proxy, because each of its targets arrives here too. */
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof ConfigurableTransactionManager manager && !(bean instanceof ScopedObject)) {
            created(ScopedProxyUtils.isScopedTarget(name) ? ScopedProxyUtils.getOriginalBeanName(name) : name, manager);
        }
        return bean;
    }

    private synchronized void created(String name, ConfigurableTransactionManager manager) {
        managers.put(name, manager);
        actions.forEach(action -> action.accept(name, manager));
    }
}
