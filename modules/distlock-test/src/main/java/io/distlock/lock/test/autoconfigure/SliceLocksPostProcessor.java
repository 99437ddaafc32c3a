package io.distlock.lock.test.autoconfigure;

import io.distlock.lock.DistributedLock;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.lock.autoconfigure.DistlockProperties;
import io.distlock.lock.autoconfigure.LockStoreFactory;
import io.distlock.lock.autoconfigure.advice.DistlockAdviceAutoConfiguration;
import io.distlock.lock.autoconfigure.advice.DistlockTransactionAutoConfiguration;
import io.distlock.lock.autoconfigure.handle.DistlockHandleAutoConfiguration;
import io.distlock.lock.test.FaultyLockStore;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.Environment;
import org.springframework.core.type.MethodMetadata;
import org.springframework.util.ReflectionUtils;

/** Adapts the locks of a slice to what conditions cannot see: a mocked manager, and stores whose beans the slice leaves out. */
final class SliceLocksPostProcessor implements BeanFactoryPostProcessor {

    private static final Set<String> IMPORTED = Set.of(
            DistlockAutoConfiguration.class.getName(),
            DistlockAdviceAutoConfiguration.class.getName(),
            DistlockTransactionAutoConfiguration.class.getName(),
            DistlockHandleAutoConfiguration.class.getName(),
            DistlockHandleAutoConfiguration.class.getName() + "$Requests");

    private final Environment environment;

    /** This is no record, because Spring publishes its text as a startup tag, and that of an environment can have values. */
    SliceLocksPostProcessor(Environment environment) {
        this.environment = environment;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        if (!OnInjectedLocksCondition.isInjected(beans)) {
            removeLocks(beans);
            return;
        }
        for (String store : namedStores(beans)) {
            beans.registerSingleton(
                    store + "SliceLocks", new AbsentStore(store.strip().toLowerCase(Locale.ROOT), beans));
        }
    }

    private static void removeLocks(ConfigurableListableBeanFactory beans) {
        for (String name : beans.getBeanDefinitionNames()) {
            boolean isOverride =
                    beans.containsSingleton(name) && !(beans.getSingleton(name) instanceof BeanFactoryPostProcessor);
            if (!isOverride && beans.getBeanDefinition(name) instanceof AnnotatedBeanDefinition bean) {
                MethodMetadata method = bean.getFactoryMethodMetadata();
                if (method != null && IMPORTED.contains(method.getDeclaringClassName())) {
                    ((BeanDefinitionRegistry) beans).removeBeanDefinition(name);
                }
            }
        }
        // The slice may inject the properties, or lack the values of their placeholders.
        for (String name : beans.getBeanNamesForType(DistlockProperties.class, true, false)) {
            if (beans.containsBeanDefinition(name)) {
                beans.getBeanDefinition(name).setLazyInit(true);
            }
        }
    }

    private Set<String> namedStores(ConfigurableListableBeanFactory beans) {
        Set<String> stores = new TreeSet<>(Set.of(environment.getProperty("distlock.store", "")));
        Binder.get(environment)
                .bind("distlock.locks", Bindable.mapOf(String.class, String.class))
                .orElseGet(Map::of)
                .forEach((key, value) -> {
                    if (key.endsWith(".store")) {
                        stores.add(value);
                    }
                });
        for (String name : beans.getBeanDefinitionNames()) {
            try {
                Class<?> type = beans.getType(name, false);
                if (type != null) {
                    ReflectionUtils.doWithMethods(type, method -> AnnotatedElementUtils.findAllMergedAnnotations(
                                    method, DistributedLock.class)
                            .forEach(lock -> stores.add(environment.resolvePlaceholders(lock.store()))));
                }
            } catch (RuntimeException | LinkageError ignored) {
                // The bean's class refers to an optional library that is absent.
            }
        }
        stores.remove("");
        return stores;
    }

    private record AbsentStore(String type, ConfigurableListableBeanFactory beans) implements LockStoreFactory {
        @Override
        public Created create() {
            return new Created(beans.getBean(FaultyLockStore.class), () -> {});
        }
    }
}
