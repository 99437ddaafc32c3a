package io.distlock.lock.interceptor;

import io.distlock.diagnostics.Problems;
import io.distlock.lock.LockMode;
import io.distlock.lock.interceptor.operation.DistributedLockConfigurationException;
import io.distlock.lock.interceptor.operation.LockOperation;
import io.distlock.lock.interceptor.operation.LockPointcut;
import io.distlock.lock.interceptor.operation.MethodRules;
import io.distlock.spring.KotlinResults;
import io.distlock.spring.LaterBeans;
import io.distlock.spring.proxy.ProxyBypassCheck;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.Ordered;

/**
 * Checks annotated methods of each bean when it is created, so that a method that would run without its lock stops the start. When all
 * beans are there, checks that the stores which annotations name exist, and the methods of beans that are created later. Runs the
 * {@link ProxyBypassCheck} for locks. Thread-safe.
 */
public final class DistributedLockValidator
        implements BeanPostProcessor, SmartInitializingSingleton, BeanFactoryAware, Ordered {

    private final Supplier<DistributedLockAdvisor> advisor;
    private final Supplier<Duration> waitTime;
    private final Problems problems;
    private final Map<Class<?>, Set<Method>> annotatedMethods = new ConcurrentHashMap<>();
    private final Set<Need> needs = ConcurrentHashMap.newKeySet();
    private final Set<String> names = ConcurrentHashMap.newKeySet();
    private final Map<String, Method> withoutProxy = new ConcurrentHashMap<>();
    private @Nullable ConfigurableListableBeanFactory beans;
    private @Nullable ProxyBypassCheck bypasses;
    private volatile boolean allStoresAreThere;

    private record Need(String store, LockMode mode) {}

    /** The advisor and the default wait time are not requested before the first annotated class is found. */
    public DistributedLockValidator(
            Supplier<DistributedLockAdvisor> advisor, Supplier<Duration> waitTime, Problems problems) {
        this.advisor = advisor;
        this.waitTime = waitTime;
        this.problems = problems;
    }

    @Override
    public void setBeanFactory(BeanFactory factory) {
        if (factory instanceof ConfigurableListableBeanFactory all) {
            beans = all;
            bypasses = new ProxyBypassCheck(
                    new LockAnnotation(this::operationsOf, all::resolveEmbeddedValue), all, problems);
        }
    }

    /** The names of the locks of all annotated methods that were checked. */
    public Set<String> lockNames() {
        return Set.copyOf(names);
    }

    /** The stores of these locks, an empty name for the default. */
    public Set<String> stores() {
        return needs.stream().map(Need::store).collect(Collectors.toUnmodifiableSet());
    }

    /** After the proxies are made. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    /** @throws DistributedLockConfigurationException if an annotated method cannot work */
    @Override
    public Object postProcessBeforeInitialization(Object bean, String beanName) {
        checkedMethods(bean);
        return bypasses == null ? bean : bypasses.postProcessBeforeInitialization(bean, beanName);
    }

    /** @throws DistributedLockConfigurationException if the proxy of the bean does not reach an annotated method */
    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        for (Method method : checkedMethods(bean)) {
            MethodRules.INTERCEPTION.checkSubclassProxy(method, bean);
            if (AopUtils.isJdkDynamicProxy(bean)) {
                MethodRules.INTERCEPTION.requireInInterface(method, bean);
            }
            if (!AopUtils.isAopProxy(bean) && !allStoresAreThere) {
                withoutProxy.put(beanName, method); // one in a circle of beans has got it before
            }
        }
        return bypasses == null ? bean : bypasses.postProcessAfterInitialization(bean, beanName);
    }

    /** Not before, as a store may be a bean that needs the one with the annotation. */
    @Override
    public void afterSingletonsInstantiated() {
        allStoresAreThere = true;
        for (Need need : needs) {
            requireStore(need);
        }
        if (beans != null) {
            withoutProxy.forEach(this::requireProxy);
            for (Class<?> type : LaterBeans.types(beans)) {
                methodsOf(type);
            }
        }
        for (Class<?> type : annotatedMethods.keySet()) {
            operationsOf(type).forEach(operation -> advisor.get().compareStore(operation));
        }
        if (bypasses != null) {
            bypasses.afterSingletonsInstantiated();
        }
        withoutProxy.clear();
    }

    private void requireProxy(String beanName, Method method) {
        Object bean = beans == null ? null : beans.getSingleton(beanName);
        if (bean != null
                && !AopUtils.isAopProxy(bean)
                && !methodsOf(bean.getClass()).isEmpty()) {
            throw MethodRules.INTERCEPTION.rejection(
                    method,
                    "in bean '%s', for which Spring makes no proxy".formatted(beanName),
                    "Move it into a class of its own that is neither advice nor infrastructure.");
        }
    }

    private Set<Method> checkedMethods(Object bean) {
        if (bean instanceof Advised proxy && !proxy.getTargetSource().isStatic()) {
            return Set.of(); // to ask for its target could create it; the target is checked as a bean of its own
        }
        return methodsOf(AopProxyUtils.ultimateTargetClass(bean));
    }

    private Set<Method> methodsOf(Class<?> type) {
        Set<Method> known = annotatedMethods.get(type);
        if (known == null) {
            known = LockPointcut.annotatedMethods(type);
            for (Method method : known) {
                LockOperation operation = advisor.get().operations().get(method, type);
                if (!operation.returnKind().isFlow()) {
                    KotlinResults.check("@DistributedLock", method, type, problems);
                }
                if (beans != null) {
                    Duration wait = operation.template().waitTime().orElseGet(waitTime);
                    new HoldTimeCheck(operation, wait, beans::resolveEmbeddedValue, problems).check(type);
                }
                advisor.get().modes().declared(operation);
                advisor.get().stores().declared(operation);
                note(operation);
            }
            annotatedMethods.put(type, known);
        }
        return known;
    }

    private List<LockOperation> operationsOf(Class<?> type) {
        return methodsOf(type).stream()
                .map(method -> advisor.get().operations().get(method, type))
                .toList();
    }

    private void note(LockOperation operation) {
        names.add(operation.name());
        Need need = new Need(operation.store(), operation.template().mode());
        if (needs.add(need) && allStoresAreThere) {
            requireStore(need);
        }
    }

    /** The default store is checked with its manager, unless more is asked of it than what all stores offer. */
    private void requireStore(Need need) {
        if (!need.store().isEmpty() || need.mode() != LockMode.EXCLUSIVE) {
            advisor.get().requireStore(need.store(), need.mode());
        }
    }
}
