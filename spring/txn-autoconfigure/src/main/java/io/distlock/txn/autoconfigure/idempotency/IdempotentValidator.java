package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.IdempotencyProblem;
import io.distlock.spring.LaterBeans;
import io.distlock.spring.proxy.ProxyBypassCheck;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.core.Ordered;
import org.springframework.util.ClassUtils;

/** Fails startup if an idempotent method, also one of a lazy bean, cannot work. Thread-safe. */
final class IdempotentValidator
        implements SmartInstantiationAwareBeanPostProcessor, SmartInitializingSingleton, Ordered {

    private final ConfigurableListableBeanFactory beans;
    private final boolean isEnabled;
    private final Problems problems;
    private final ProxyBypassCheck bypasses;
    private final Map<String, Class<?>> annotatedBeans = new ConcurrentSkipListMap<>();

    IdempotentValidator(ConfigurableListableBeanFactory beans, boolean isEnabled, Problems problems) {
        this.beans = beans;
        this.isEnabled = isEnabled;
        this.problems = problems;
        this.bypasses = new ProxyBypassCheck(new IdempotentAnnotation(), beans, problems);
    }

    /** After the proxies are created. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        Class<?> type = ClassUtils.getUserClass(bean);
        if (!AopUtils.isAopProxy(bean) && requireInterceptable(type)) {
            annotatedBeans.put(name, type);
        }
        return bypasses.postProcessBeforeInitialization(bean, name);
    }

    /** A bean in a dependency cycle gets its proxy here. */
    @Override
    public Object getEarlyBeanReference(Object bean, String name) {
        arrangeAdvisors(bean, name);
        return bean;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        arrangeAdvisors(bean, name);
        return bypasses.postProcessAfterInitialization(bean, name);
    }

    @Override
    public void afterSingletonsInstantiated() {
        for (Class<?> type : LaterBeans.types(beans)) {
            if (requireInterceptable(type) && !annotatedBeans.containsValue(type)) {
                annotatedBeans.put(type.getName(), type);
            }
        }
        Map<String, String> owners = new HashMap<>();
        annotatedBeans.forEach((bean, type) -> IdempotentAnnotation.methodsOf(type)
                .forEach(method -> requireOwnName(
                        beans.getBean(IdempotentMethods.class).get(method, type).name(),
                        "%s of bean '%s'".formatted(method.getName(), bean),
                        owners)));
        bypasses.afterSingletonsInstantiated();
    }

    private void arrangeAdvisors(Object bean, String name) {
        if (bean instanceof Advised proxy && proxy.getTargetSource().isStatic()) {
            Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
            if (requireInterceptable(type)) {
                annotatedBeans.put(name, type);
                moveAdvisorInside(proxy);
                RejectionAdvisor.addTo(proxy);
            }
        }
    }

    /** Two listeners with one name would each take the other's record for their own. */
    private void requireOwnName(String name, String method, Map<String, String> owners) {
        String other = owners.putIfAbsent(name, method);
        if (other != null) {
            problems.reportAtStartup(IdempotencyProblem.SAME_NAME, other, method, name);
        }
    }

    /** Returns whether the class has annotated methods. */
    private boolean requireInterceptable(Class<?> type) {
        boolean found = false;
        for (Method method : IdempotentAnnotation.methodsOf(type)) {
            if (!isEnabled) {
                throw IdempotentAnnotation.invalid(
                        method, "idempotency is not enabled", "Set %s=true.".formatted(IdempotencyProperties.ENABLED));
            }
            if ((method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL)) != 0) {
                throw IdempotentAnnotation.invalid(
                        method,
                        "a proxy cannot intercept a private, static or final method",
                        "Make it a public method of the bean that is not final.");
            }
            found = true;
        }
        return found;
    }

    /** Spring's transaction advice has the lowest precedence too, so no order value guarantees a place inside it. */
    private static void moveAdvisorInside(Advised proxy) {
        List<Advisor> advisors = List.of(proxy.getAdvisors());
        for (int i = 0; i < advisors.size() - 1; i++) {
            if (advisors.get(i) instanceof IdempotentAdvisor advisor) {
                proxy.removeAdvisor(advisor);
                proxy.addAdvisor(advisor);
            }
        }
    }
}
