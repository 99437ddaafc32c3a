package io.distlock.txn.autoconfigure.tcc;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;

/**
 * The object on which confirm and cancel are called. It has the advice of the bean, such as that of {@code @Transactional}, without that
 * of Spring Security: whoever called the try was allowed to, and nobody is logged in where the engine ends its branch. Thread-safe.
 */
final class EndingTarget implements Supplier<Object> {

    private static final String SECURITY = "org.springframework.security.";

    private final Supplier<Object> bean;
    private volatile @Nullable Made made;

    private record Made(Object bean, Object target) {}

    /** @param bean asked each time */
    EndingTarget(Supplier<Object> bean) {
        this.bean = bean;
    }

    @Override
    public Object get() {
        Object present = bean.get();
        Made known = made;
        if (known == null || known.bean() != present) {
            known = new Made(present, targetOf(present));
            made = known;
        }
        return known.target();
    }

    /** A proxy of interfaces has not the class of the bean, whose methods these are. */
    private static Object targetOf(Object bean) {
        if (AopUtils.isJdkDynamicProxy(bean)) {
            return Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(bean), bean);
        }
        if (!(bean instanceof Advised advised)) {
            return bean;
        }
        List<Advisor> others = Arrays.stream(advised.getAdvisors())
                .filter(advisor -> !advisor.getClass().getName().startsWith(SECURITY)
                        && !advisor.getAdvice().getClass().getName().startsWith(SECURITY))
                .toList();
        if (others.size() == advised.getAdvisorCount()) {
            return bean;
        }
        ProxyFactory factory = new ProxyFactory();
        factory.setTargetSource(advised.getTargetSource());
        factory.setProxyTargetClass(true);
        factory.addAdvisors(others);
        return factory.getProxy(AopUtils.getTargetClass(bean).getClassLoader());
    }
}
