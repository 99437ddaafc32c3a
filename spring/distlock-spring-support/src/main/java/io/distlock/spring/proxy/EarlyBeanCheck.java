package io.distlock.spring.proxy;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanFactory;
import org.springframework.core.PriorityOrdered;

/**
 * Finds the beans that are created before the post-processors that create and check proxies, usually because another post-processor depends
 * on them. Thread-safe.
 */
public abstract class EarlyBeanCheck implements BeanFactoryPostProcessor, SmartInitializingSingleton, PriorityOrdered {

    protected static final String REMEDY =
            "A BeanPostProcessor needs the bean: let it look the bean up when it is used, by ObjectProvider or @Lazy,"
                    + " and make the method that declares the BeanPostProcessor static.";

    private final Class<? extends BeanPostProcessor> validator;
    private final Map<String, Class<?>> early = new ConcurrentHashMap<>();

    /** @param validator a post-processor that is registered together with the one that creates proxies */
    protected EarlyBeanCheck(Class<? extends BeanPostProcessor> validator) {
        this.validator = validator;
    }

    /** Called for each early bean without a proxy, once all singletons exist. */
    protected abstract void check(String beanName, Class<?> type);

    /** First, because other post-processors of the factory may also create beans. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory factory) {
        if (factory instanceof AbstractBeanFactory beans) {
            beans.addBeanPostProcessor(new Recorder(beans));
        }
    }

    @Override
    public void afterSingletonsInstantiated() {
        early.forEach(this::check);
        early.clear();
    }

    /** Records beans until the validator is registered. */
    private final class Recorder implements BeanPostProcessor {

        private final AbstractBeanFactory beans;
        private volatile boolean validatorRegistered;

        Recorder(AbstractBeanFactory beans) {
            this.beans = beans;
        }

        @Override
        public Object postProcessAfterInitialization(Object bean, String beanName) {
            if (!validatorRegistered) {
                if (beans.getBeanPostProcessors().stream().anyMatch(validator::isInstance)) {
                    validatorRegistered = true;
                } else if (!AopUtils.isAopProxy(bean)) {
                    early.put(beanName, bean.getClass());
                }
            }
            return bean;
        }
    }
}
