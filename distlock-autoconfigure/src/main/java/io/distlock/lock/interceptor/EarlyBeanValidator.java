package io.distlock.lock.interceptor;

import io.distlock.lock.interceptor.operation.DistributedLockConfigurationException;
import io.distlock.lock.interceptor.operation.LockPointcut;
import io.distlock.spring.proxy.EarlyBeanCheck;
import java.lang.reflect.Method;
import java.util.Set;

/**
 * Fails startup if an annotated bean was created too early to be proxied, because its methods would run without their locks. {@link
 * DistributedLockValidator} never sees such a bean. Thread-safe.
 */
public final class EarlyBeanValidator extends EarlyBeanCheck {

    public EarlyBeanValidator() {
        super(DistributedLockValidator.class);
    }

    @Override
    protected void check(String beanName, Class<?> type) {
        Set<Method> annotated = LockPointcut.annotatedMethods(type);
        if (!annotated.isEmpty()) {
            throw new DistributedLockConfigurationException(
                    annotated.iterator().next(),
                    "bean '%s' was created before its proxy could be made, so it would run without its lock"
                            .formatted(beanName),
                    REMEDY);
        }
    }
}
