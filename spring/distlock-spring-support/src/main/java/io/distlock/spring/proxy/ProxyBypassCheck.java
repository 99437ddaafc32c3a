package io.distlock.spring.proxy;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.StartupRejections;
import io.distlock.diagnostics.catalog.AnnotationProblem;
import io.distlock.spring.ConfigurationException;
import io.distlock.spring.LaterBeans;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils.MethodFilter;

/**
 * Reports annotated methods that run without their proxy: lifecycle callbacks, jobs and listeners in a circular reference, methods of beans
 * that have no proxy, and self-invocation. Inspects only beans that have the annotation, each of them once. Thread-safe.
 */
public final class ProxyBypassCheck implements BeanPostProcessor, SmartInitializingSingleton, Ordered {

    private static final Log logger = LogFactory.getLog(ProxyBypassCheck.class);
    private static final List<String> TCC_PHASES = List.of("io.distlock.txn.tcc.Confirm", "io.distlock.txn.tcc.Cancel");

    private final ProxiedAnnotation annotation;
    private final ConfigurableListableBeanFactory beans;
    private final Findings findings;
    private final StartupRejections rejections;
    private final Set<Bean> checkedBeans = ConcurrentHashMap.newKeySet();
    private final Set<Class<?>> checkedTypes = ConcurrentHashMap.newKeySet();
    private final Queue<Created> afterStartup = new ConcurrentLinkedQueue<>();
    private volatile boolean started;

    private record Bean(String name, Class<?> type) {}

    private record Created(Bean bean, Object instance) {}

    public ProxyBypassCheck(ProxiedAnnotation annotation, ConfigurableListableBeanFactory beans, Problems problems) {
        this.annotation = annotation;
        this.beans = beans;
        this.findings = new Findings(annotation.type(), problems);
        this.rejections = problems.startup();
        rejections.beforeFailure(this::checkRemainingTypes);
    }

    /** After the proxies are created. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    /** Checks the callbacks now. If one is rejected, startup fails at once, because Spring would otherwise call it. */
    @Override
    public Object postProcessBeforeInitialization(Object instance, String name) {
        if (annotation.isCandidate(instance.getClass()) && !AopUtils.isAopProxy(instance)) {
            Bean bean = new Bean(name, ClassUtils.getUserClass(instance));
            if (MockitoMocks.isMock(instance)) {
                checkedBeans.add(bean);
            } else if (!checkedBeans.contains(bean)) {
                int known = rejections.collected().size();
                inspect(bean.type(), () -> checkBeforeInitialization(bean));
                if (rejections.collected().size() > known) {
                    rejections.failIfAny();
                }
            }
        }
        return instance;
    }

    @Override
    public Object postProcessAfterInitialization(Object instance, String name) {
        if (instance instanceof Advised proxy && !proxy.getTargetSource().isStatic()) {
            return instance; // its target is checked as a bean of its own
        }
        Class<?> type = AopProxyUtils.ultimateTargetClass(instance);
        if (annotation.isCandidate(type)) {
            Bean bean = new Bean(name, ClassUtils.getUserClass(type));
            if (!started && !checkedBeans.contains(bean)) {
                afterStartup.add(new Created(bean, instance));
            } else {
                check(bean, instance);
            }
        }
        return instance;
    }

    /** Only the finished singleton shows whether a bean received its proxy through a circular reference, or has none. */
    @Override
    public void afterSingletonsInstantiated() {
        started = true;
        for (Created next = afterStartup.poll(); next != null; next = afterStartup.poll()) {
            check(next.bean(), next.instance());
        }
        checkRemainingTypes();
        for (String name : beans.getSingletonNames()) {
            Object singleton = beans.containsBeanDefinition(name) ? null : beans.getSingleton(name);
            if (singleton != null && annotation.isCandidate(singleton.getClass()) && !AopUtils.isAopProxy(singleton)) {
                inspect(singleton.getClass(), () -> checkRegisteredSingleton(name, singleton));
            }
        }
    }

    /** Checks what the class alone shows, for beans that are created later, or that a failing startup has not reached. */
    private void checkRemainingTypes() {
        Set<Class<?>> types = new LinkedHashSet<>(LaterBeans.types(beans));
        afterStartup.forEach(created -> types.add(created.bean().type()));
        for (Class<?> type : types) {
            if (!checkedTypes.contains(type) && annotation.isCandidate(type)) {
                inspect(type, () -> {
                    List<Callbacks.Callback> callbacks = Callbacks.of(type);
                    checkCallbacks(type, callbacks);
                    checkType(type, callbacks);
                });
            }
        }
    }

    private void checkBeforeInitialization(Bean bean) {
        List<Callbacks.Callback> callbacks = callbacksOf(bean);
        checkCallbacks(bean.type(), callbacks);
        Set<Method> methods = callbacks.stream().map(Callbacks.Callback::method).collect(Collectors.toSet());
        if (!methods.isEmpty() && new SelfInvocationCheck(annotation, bean.type(), methods).occursInCallback()) {
            checkType(bean.type(), callbacks);
        }
    }

    /** A class that cannot be inspected, for example because it names a missing optional dependency, must not fail startup. */
    private static void inspect(Class<?> type, Runnable check) {
        try {
            check.run();
        } catch (ConfigurationException rejected) {
            throw rejected;
        } catch (RuntimeException | LinkageError e) {
            logger.debug("Cannot inspect " + type.getName(), e);
        }
    }

    private void check(Bean bean, Object instance) {
        if (!checkedBeans.contains(bean)) {
            inspect(bean.type(), () -> {
                checkProxy(bean, instance);
                checkType(bean.type(), callbacksOf(bean));
            });
            checkedBeans.add(bean);
        }
    }

    private void checkProxy(Bean bean, Object instance) {
        if (!AopUtils.isAopProxy(instance)) {
            checkWithoutProxy(bean);
        } else if (AopUtils.isJdkDynamicProxy(instance)) {
            checkTccPhases(bean.type());
        } else {
            checkVisibility(bean.type());
        }
    }

    private List<Callbacks.Callback> callbacksOf(Bean bean) {
        List<Callbacks.Callback> callbacks = new ArrayList<>(Callbacks.of(bean.type()));
        if (beans.containsBeanDefinition(bean.name())
                && beans.getMergedBeanDefinition(bean.name()) instanceof AbstractBeanDefinition definition) {
            callbacks.addAll(Callbacks.of(bean.type(), definition));
        }
        return callbacks;
    }

    /** An annotation on the class is not meant for its callbacks. */
    private void checkCallbacks(Class<?> type, List<Callbacks.Callback> callbacks) {
        for (Callbacks.Callback callback : callbacks) {
            Method method = callback.method();
            if (AnnotatedElementUtils.hasAnnotation(method, annotation.type())
                    && annotation.isLost(type, method, null)) {
                findings.report(
                        callback.declared() ? AnnotationProblem.ON_CALLBACK : AnnotationProblem.ON_INFERRED_CALLBACK,
                        method,
                        callback.role(),
                        callback.remedy());
            }
        }
    }

    private void checkType(Class<?> type, List<Callbacks.Callback> callbacks) {
        if (checkedTypes.contains(type)) {
            return;
        }
        List<Callbacks.Callback> fallbacks = new ArrayList<>();
        // These need beans of distlock, which a failed startup can no longer create.
        inspect(type, () -> {
            annotation.checkDeclarations(type, findings);
            annotation
                    .fallbackMethods(type)
                    .forEach(method -> fallbacks.add(new Callbacks.Callback(
                            method, "a fallback method", "Let the fallback call another bean.", false)));
        });
        checkCallbacks(type, fallbacks);
        Set<Method> unproxied = Stream.concat(callbacks.stream(), fallbacks.stream())
                .map(Callbacks.Callback::method)
                .collect(Collectors.toSet());
        new SelfInvocationCheck(annotation, type, unproxied).reportTo(findings);
        checkedTypes.add(type);
    }

    private void checkWithoutProxy(Bean bean) {
        // for a lazy bean that is still in creation, getSingleton would create an early reference
        Object singleton = beans.containsSingleton(bean.name()) ? beans.getSingleton(bean.name()) : null;
        boolean neverProxied = bean.type().isInstance(singleton) && !AopUtils.isAopProxy(singleton);
        for (Method method : annotatedMethods(bean.type())) {
            if (neverProxied) {
                findings.report(AnnotationProblem.NO_PROXY, method, bean.name());
            } else {
                Listeners.registration(method, beans)
                        .ifPresent(listener ->
                                findings.report(AnnotationProblem.CIRCULAR_LISTENER, method, listener, bean.name()));
            }
        }
    }

    /** Confirm and cancel methods need not be in an interface, so they are called on the target of a JDK proxy. */
    private void checkTccPhases(Class<?> type) {
        for (Method method : annotatedMethods(type)) {
            MergedAnnotations present = MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY);
            if (TCC_PHASES.stream().anyMatch(present::isPresent)) {
                findings.report(AnnotationProblem.JDK_PROXY, method);
            }
        }
    }

    private void checkVisibility(Class<?> type) {
        for (Method method : annotatedMethods(type)) {
            if ((method.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) == 0
                    && !method.getDeclaringClass().getPackageName().equals(type.getPackageName())) {
                findings.report(AnnotationProblem.PACKAGE_PRIVATE, method, type.getName());
            }
        }
    }

    /** Tests register mocks in this way. */
    private void checkRegisteredSingleton(String name, Object singleton) {
        if (!MockitoMocks.isMock(singleton)) {
            for (Method method : annotatedMethods(singleton.getClass())) {
                findings.report(AnnotationProblem.REGISTERED_SINGLETON, method, name);
            }
        }
    }

    private Set<Method> annotatedMethods(Class<?> type) {
        return MethodIntrospector.selectMethods(type, (MethodFilter) method -> annotation.isLost(type, method, null));
    }
}
