package io.distlock.txn.autoconfigure.cache;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.CacheProblem;
import io.distlock.txn.TransactionCoordinator.Scope;
import io.distlock.txn.autoconfigure.synchronization.ApplicationFields;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cglib.core.SpringNamingPolicy;
import org.springframework.cglib.proxy.Enhancer;
import org.springframework.cglib.proxy.Factory;
import org.springframework.cglib.proxy.MethodProxy;
import org.springframework.context.event.EventListener;
import org.springframework.core.NativeDetector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.Assert;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * Tracks the caches that code obtains from a manager inside a distributed transaction. Each proxy extends the class of its target, and
 * has a copy of its fields, so injection, casts and reflection keep working. Thread-safe.
 */
final class CacheManagerProxies {

    private final ReloadableCaches reloadable;
    private final Problems problems;
    private final SpringObjenesis objenesis = new SpringObjenesis();
    private final Map<Class<?>, Class<?>> subclasses = new ConcurrentHashMap<>();

    CacheManagerProxies(ReloadableCaches reloadable, Problems problems) {
        this.reloadable = reloadable;
        this.problems = problems;
    }

    Object proxy(CacheManager manager) {
        if (NativeDetector.inNativeImage()) {
            return manager;
        }
        for (Method method : ReflectionUtils.getAllDeclaredMethods(AopUtils.getTargetClass(manager))) {
            if (failsOnProxy(method)) {
                return untracked(manager, "its method %s is final or private".formatted(method.getName()));
            }
        }
        for (Field field : manager.getClass().getFields()) {
            if (!Modifier.isStatic(field.getModifiers())) {
                return untracked(manager, "its field %s is public".formatted(field.getName()));
            }
        }
        ProxyFactory factory = new ProxyFactory(manager);
        factory.setProxyTargetClass(true);
        NameMatchMethodPointcutAdvisor advisor = new NameMatchMethodPointcutAdvisor((MethodInterceptor) this::getCache);
        advisor.setMappedName("getCache");
        factory.addAdvisor(advisor);
        factory.setFrozen(true); // other methods then call the target directly
        try {
            Object proxy = factory.getProxy(manager.getClass().getClassLoader());
            Class<?> type = proxy.getClass().getSuperclass();
            if (type.isInstance(manager)) { // unless it is an interface proxy itself
                copyFields(type, manager, proxy);
            }
            return proxy;
        } catch (RuntimeException | LinkageError e) {
            return untracked(manager, "it cannot be subclassed");
        }
    }

    Object untracked(Object target, String reason) {
        problems.report(CacheProblem.UNTRACKED_MANAGER, target.getClass().getName(), reason);
        return target;
    }

    private @Nullable Object getCache(MethodInvocation invocation) throws Throwable {
        CacheChanges changes = CacheChanges.enclosing();
        if (changes == null) {
            return invocation.proceed();
        }
        try (Scope untracked = changes.delegate()) {
            Object result = invocation.proceed();
            return result instanceof Cache cache
                    ? track(cache, StringUtils.arrayToCommaDelimitedString(invocation.getArguments()))
                    : result;
        }
    }

    /** Spring's caches have final accessors, such as {@code getNativeCache}, which read the proxy's own fields. */
    private Object track(Cache cache, String name) {
        try {
            Factory proxy = (Factory)
                    objenesis.newInstance(subclasses.computeIfAbsent(cache.getClass(), CacheManagerProxies::subclass));
            copyFields(cache.getClass(), cache, proxy);
            proxy.setCallback(
                    0, new Forwarding(new TrackedCache(cache, false, () -> reloadable.includes(cache, Set.of(name)))));
            return proxy;
        } catch (RuntimeException | LinkageError e) {
            return untracked(cache, "it cannot be subclassed");
        }
    }

    private static void copyFields(Class<?> type, Object target, Object proxy) {
        ReflectionUtils.doWithFields(
                type,
                field -> {
                    Assert.state(ApplicationFields.tryOpen(field), "The module of the field is not open");
                    ReflectionUtils.setField(field, proxy, ReflectionUtils.getField(field, target));
                },
                field -> !Modifier.isStatic(field.getModifiers()));
    }

    private static boolean failsOnProxy(Method method) {
        int modifiers = method.getModifiers();
        return Modifier.isPrivate(modifiers)
                ? AnnotatedElementUtils.hasAnnotation(method, Scheduled.class)
                        || AnnotatedElementUtils.hasAnnotation(method, EventListener.class)
                : Modifier.isFinal(modifiers)
                        && Modifier.isPublic(modifiers)
                        && method.getDeclaringClass() != Object.class;
    }

    private static Class<?> subclass(Class<?> type) {
        Enhancer enhancer = new Enhancer();
        enhancer.setSuperclass(type);
        enhancer.setNamingPolicy(SpringNamingPolicy.INSTANCE);
        enhancer.setCallbackType(Forwarding.class);
        return enhancer.createClass();
    }

    private record Forwarding(TrackedCache tracked) implements org.springframework.cglib.proxy.MethodInterceptor {

        @Override
        public @Nullable Object intercept(Object proxy, Method method, Object[] arguments, MethodProxy unused)
                throws Throwable {
            if (ReflectionUtils.isEqualsMethod(method)
                    && arguments[0] instanceof Factory other
                    && other.getCallback(0) instanceof Forwarding forwarding) {
                return tracked.target().equals(forwarding.tracked.target());
            }
            Method ofCache = ReflectionUtils.findMethod(Cache.class, method.getName(), method.getParameterTypes());
            return ofCache != null
                    ? AopUtils.invokeJoinpointUsingReflection(tracked, ofCache, arguments)
                    : AopUtils.invokeJoinpointUsingReflection(tracked.target(), method, arguments);
        }
    }
}
