package io.distlock.txn.autoconfigure.interceptor;

import io.distlock.diagnostics.Problems;
import io.distlock.spring.KotlinResults;
import io.distlock.spring.LaterBeans;
import io.distlock.spring.proxy.ProxyBypassCheck;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.txn.autoconfigure.Integration;
import io.distlock.txn.autoconfigure.manager.DistributedTransactionAttribute;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.Ordered;
import org.springframework.util.ReflectionUtils.MethodFilter;

/**
 * Fails startup if an annotated method, also one of a lazy bean, cannot run in its transaction. Runs the {@link ProxyBypassCheck} for
 * transactions. Thread-safe.
 */
public final class DistributedTransactionValidator implements BeanPostProcessor, SmartInitializingSingleton, Ordered {

    private final Supplier<DistributedTransactionAdvisor> advisor;
    private final Problems problems;
    private final Consumer<String> logs;
    private final Map<Class<?>, Set<Method>> annotatedMethods = new ConcurrentHashMap<>();
    private final ConfigurableListableBeanFactory beans;
    private final ProxyBypassCheck bypasses;

    /**
     * @param advisor asked for only when the first annotated class is met, as {@code ObjectProvider::getObject}
     * @param logs told the logs that annotations name
     */
    public DistributedTransactionValidator(
            Supplier<DistributedTransactionAdvisor> advisor,
            Consumer<String> logs,
            ConfigurableListableBeanFactory beans,
            Integration integration) {
        this.advisor = advisor;
        this.problems = ApplicationProblems.of(beans);
        this.logs = logs;
        this.beans = beans;
        this.bypasses =
                new ProxyBypassCheck(new TransactionAnnotation(integration == Integration.JTA), beans, problems);
    }

    @Override
    public void afterSingletonsInstantiated() {
        for (Class<?> type : LaterBeans.types(beans)) {
            methodsOf(type);
        }
        beans.getBeanProvider(RequiredWritesAdvisor.class)
                .ifAvailable(writes -> annotatedMethods.forEach(
                        (type, methods) -> methods.forEach(method -> writes.validate(method, type))));
        bypasses.afterSingletonsInstantiated();
    }

    /** After the proxies are made. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    /** @throws DistributedTransactionConfigurationException if an annotated method cannot work */
    @Override
    public Object postProcessBeforeInitialization(Object bean, String beanName) {
        checkedMethods(bean);
        return bypasses.postProcessBeforeInitialization(bean, beanName);
    }

    /** @throws DistributedTransactionConfigurationException if the proxy of the bean does not reach an annotated method */
    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        for (Method method : checkedMethods(bean)) {
            MethodRules.INTERCEPTION.checkSubclassProxy(method, bean);
            if (AopUtils.isJdkDynamicProxy(bean) && DistributedTransactionAttributeSource.isAnnotated(method)) {
                MethodRules.INTERCEPTION.requireInInterface(method, bean);
            }
        }
        return bypasses.postProcessAfterInitialization(bean, beanName);
    }

    private Set<Method> checkedMethods(Object bean) {
        if (bean instanceof Advised proxy && !proxy.getTargetSource().isStatic()) {
            return Set.of(); // to ask for its target could create it; the target is checked as a bean of its own
        }
        return methodsOf(AopProxyUtils.ultimateTargetClass(bean));
    }

    /** Whether any bean that has been created so far has the annotation. */
    public boolean hasAnnotatedMethods() {
        return annotatedMethods.values().stream().anyMatch(methods -> !methods.isEmpty());
    }

    private Set<Method> methodsOf(Class<?> type) {
        Set<Method> known = annotatedMethods.get(type);
        if (known == null) {
            InDoubtCatchCheck.check(type, problems);
            known = annotatedMethods(type);
            for (Method method : known) {
                DistributedTransactionAttribute attribute =
                        advisor.get().attributes().getTransactionAttribute(method, type);
                KotlinResults.check("@DistributedTransaction", method, type, problems);
                if (attribute != null) {
                    InDoubtRetryCheck.check(method, type, attribute, beans);
                }
                if (attribute != null && !attribute.log().isEmpty()) {
                    logs.accept(attribute.log());
                }
            }
            annotatedMethods.put(type, known);
        }
        return known;
    }

    static Set<Method> annotatedMethods(Class<?> type) {
        if (!DistributedTransactionAttributeSource.isCandidate(type)) {
            return Set.of();
        }
        return MethodIntrospector.selectMethods(
                type, (MethodFilter) method -> DistributedTransactionAttributeSource.findAnnotation(method, type)
                        .isPresent());
    }
}
