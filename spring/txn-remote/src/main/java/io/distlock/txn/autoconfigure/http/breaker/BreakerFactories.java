package io.distlock.txn.autoconfigure.http.breaker;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.CallProblem;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.client.circuitbreaker.AbstractCircuitBreakerFactory;
import org.springframework.cloud.client.circuitbreaker.CircuitBreaker;
import org.springframework.cloud.client.circuitbreaker.ReactiveCircuitBreaker;
import org.springframework.core.NativeDetector;

/** Proxies circuit breaker factories so that they create transaction-aware breakers. The beans keep their concrete types. */
record BreakerFactories(Supplier<BreakerRuns> runs, Problems problems) implements BeanPostProcessor {

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!(bean instanceof AbstractCircuitBreakerFactory<?, ?>)) {
            return bean;
        }
        if (Modifier.isFinal(bean.getClass().getModifiers()) || NativeDetector.inNativeImage()) {
            problems.reportAtStartup(CallProblem.BREAKER_FACTORY, name);
            return bean;
        }
        return proxy(bean, invocation -> {
            Object result = invocation.proceed();
            Method method = invocation.getMethod();
            if (result == null || !method.getName().equals("create")) {
                return result;
            }
            Object decorated = decorate(String.valueOf(invocation.getArguments()[0]), result);
            return method.getReturnType().isInstance(decorated) ? decorated : asConcreteType(result, decorated);
        });
    }

    private Object decorate(String id, Object breaker) {
        return breaker instanceof CircuitBreaker blocking
                ? new TransactionalBreaker(id, blocking, runs)
                : new TransactionalReactiveBreaker(id, (ReactiveCircuitBreaker) breaker, runs);
    }

    /** For a factory whose {@code create} declares a class rather than the interface. */
    private static Object asConcreteType(Object breaker, Object decorated) {
        return proxy(breaker, invocation -> {
            Method method = invocation.getMethod();
            return method.getName().equals("run")
                    ? AopUtils.invokeJoinpointUsingReflection(
                            decorated,
                            decorated.getClass().getMethod("run", method.getParameterTypes()),
                            invocation.getArguments())
                    : invocation.proceed();
        });
    }

    private static Object proxy(Object target, MethodInterceptor interceptor) {
        ProxyFactory factory = new ProxyFactory(target);
        factory.setProxyTargetClass(true);
        factory.addAdvice(interceptor);
        return factory.getProxy(target.getClass().getClassLoader());
    }
}
