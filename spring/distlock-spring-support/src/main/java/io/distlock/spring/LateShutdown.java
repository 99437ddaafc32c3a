package io.distlock.spring;

import io.distlock.diagnostics.Supertypes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.BeansException;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;
import org.springframework.util.ClassUtils;

/**
 * Keeps engines running for executors that finish their tasks when they are destroyed, as with {@code await-termination}, rather than in
 * their lifecycle phase.
 *
 * <p>It is the last disposable bean to be registered, so Spring destroys it first. It then destroys the beans up to those executors in
 * Spring's own order, except for the beans that engines use, and stops the engines. No bean is destroyed earlier than without it. Confined
 * to the thread that closes the context.
 */
public final class LateShutdown implements DisposableBean {

    private static final Log logger = LogFactory.getLog(LateShutdown.class);
    private static final String BEAN_NAME = LateShutdown.class.getName();
    private static final String OWN_TYPES = "io.distlock.";

    /** Prefixes of the types that engines use: our own beans, implementations of our interfaces, and the clients of stores. */
    private static final List<String> USED_TYPES = List.of(
            OWN_TYPES,
            "javax.sql.DataSource",
            "org.apache.curator.framework.CuratorFramework",
            "org.springframework.data.redis.connection.RedisConnectionFactory");

    private final DefaultListableBeanFactory beans;
    private final List<String> executors;
    private final List<Runnable> stops = new ArrayList<>();

    private LateShutdown(DefaultListableBeanFactory beans, List<String> executors) {
        this.beans = beans;
        this.executors = executors;
    }

    /**
     * Postpones a stop if the context is closing and has such executors. Postponed stops run in the order of these calls.
     *
     * @param context null outside an application context
     * @return false if the caller must stop now
     */
    public static boolean postpone(@Nullable ApplicationContext context, Runnable stop) {
        if (!(context instanceof ConfigurableApplicationContext closing
                && closing.isClosed()
                && closing.isActive()
                && closing.getBeanFactory() instanceof DefaultListableBeanFactory beans)) {
            return false;
        }
        if (beans.getSingleton(BEAN_NAME) instanceof LateShutdown registered) {
            registered.stops.add(stop);
            return true;
        }
        List<String> executors = Arrays.stream(beans.getSingletonNames())
                .filter(name -> finishesTasksLate(beans.getSingleton(name)))
                .toList();
        if (executors.isEmpty()) {
            return false;
        }
        createLazyBeans(beans);
        LateShutdown shutdown = new LateShutdown(beans, executors);
        shutdown.stops.add(stop);
        beans.registerSingleton(BEAN_NAME, shutdown);
        beans.registerDisposableBean(BEAN_NAME, shutdown);
        return true;
    }

    @Override
    public void destroy() {
        List<String> names = List.of(beans.getSingletonNames());
        Set<String> used = usedByEngines(names);
        int firstExecutor = Math.max(0, names.indexOf(executors.get(0)));
        for (int i = names.size() - 1; i >= firstExecutor; i--) {
            String name = names.get(i);
            if (executors.contains(name) || !used.contains(name)) {
                beans.destroySingleton(name);
            }
        }
        for (Runnable stop : stops) {
            try {
                stop.run();
            } catch (RuntimeException e) {
                logger.warn("An engine did not stop cleanly", e);
            }
        }
    }

    /** Spring creates no beans once destruction has begun, but a task may then make the first call that needs one of ours. */
    private static void createLazyBeans(DefaultListableBeanFactory beans) {
        for (String name : beans.getBeanDefinitionNames()) {
            try {
                BeanDefinition definition = beans.getMergedBeanDefinition(name);
                if (definition.isLazyInit() && definition.isSingleton() && !beans.containsSingleton(name)) {
                    Class<?> type = beans.getType(name, false);
                    if (type != null && type.getName().startsWith(OWN_TYPES)) {
                        beans.getBean(name);
                    }
                }
            } catch (BeansException e) {
                logger.debug("Bean '%s' is not available during shutdown".formatted(name), e);
            }
        }
    }

    /** Engines stop in a later phase than executors, so a thread pool that is still running has skipped its phase. */
    private static boolean finishesTasksLate(@Nullable Object bean) {
        Object target = bean == null ? null : AopProxyUtils.getSingletonTarget(bean);
        Object executor = target == null ? bean : target;
        if (executor instanceof SimpleAsyncTaskExecutor) {
            try {
                return new DirectFieldAccessor(executor).getPropertyValue("taskTerminationTimeout")
                                instanceof Long timeout
                        && timeout > 0;
            } catch (BeansException e) {
                logger.debug("Cannot read the termination timeout; assuming that there is one", e);
                return true;
            }
        }
        return executor instanceof ExecutorConfigurationSupport pool && pool.isRunning();
    }

    /** Includes dependencies, because destroying a bean destroys the beans that depend on it. */
    private Set<String> usedByEngines(List<String> names) {
        Deque<String> pending = new ArrayDeque<>();
        names.stream().filter(name -> hasUsedType(beans.getSingleton(name))).forEach(pending::add);
        Set<String> used = new HashSet<>();
        while (!pending.isEmpty()) {
            String name = pending.remove();
            if (used.add(name)) {
                pending.addAll(List.of(beans.getDependenciesForBean(name)));
            }
        }
        return used;
    }

    private static boolean hasUsedType(@Nullable Object bean) {
        return bean != null
                && Supertypes.include(ClassUtils.getUserClass(bean), name -> USED_TYPES.stream()
                        .anyMatch(name::startsWith));
    }
}
