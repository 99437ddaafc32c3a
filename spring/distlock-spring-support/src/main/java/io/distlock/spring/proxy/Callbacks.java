package io.distlock.spring.proxy;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.Aware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Finds the injection and lifecycle methods of a bean, which Spring calls on the bean itself instead of its proxy. Stateless. */
final class Callbacks {

    private static final String AT_STARTUP = "Call it through the bean from an ApplicationRunner instead.";
    private static final String AT_SHUTDOWN =
            "Call it through the bean from a listener for ContextClosedEvent instead.";

    private static final List<String> INJECTION = List.of(
            "org.springframework.beans.factory.annotation.Autowired",
            "org.springframework.beans.factory.annotation.Value",
            "jakarta.annotation.Resource",
            "jakarta.inject.Inject");

    /**
     * @param role completes "when it is called as"
     * @param declared whether the application asks for this call; otherwise, the method may be meant for other callers
     */
    record Callback(Method method, String role, String remedy, boolean declared) {}

    private Callbacks() {}

    /** The callbacks that annotations and interfaces declare. */
    static List<Callback> of(Class<?> type) {
        List<Callback> found = new ArrayList<>();
        for (Method method : ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS)) {
            MergedAnnotations inherited = MergedAnnotations.from(method, SearchStrategy.SUPERCLASS);
            if (inherited.isPresent("jakarta.annotation.PostConstruct")) {
                found.add(new Callback(method, "a @PostConstruct method", AT_STARTUP, true));
            } else if (inherited.isPresent("jakarta.annotation.PreDestroy")) {
                found.add(new Callback(method, "a @PreDestroy method", AT_SHUTDOWN, true));
            } else if (INJECTION.stream().anyMatch(inherited::isDirectlyPresent)) {
                found.add(new Callback(method, "an injection method", AT_STARTUP, true));
            }
        }
        Stream<Class<?>> aware = ClassUtils.getAllInterfacesForClassAsSet(type).stream()
                .flatMap(each -> Stream.of(each.getMethods()))
                .<Class<?>>map(Method::getDeclaringClass)
                .filter(each ->
                        Aware.class.isAssignableFrom(each) && each.getName().startsWith("org.springframework."));
        Stream.concat(Stream.of(InitializingBean.class, DisposableBean.class), aware)
                .filter(each -> each.isAssignableFrom(type))
                .flatMap(each -> Stream.of(each.getDeclaredMethods()))
                .map(method -> new Callback(
                        AopUtils.getMostSpecificMethod(method, type),
                        "a callback of " + method.getDeclaringClass().getSimpleName(),
                        method.getDeclaringClass() == DisposableBean.class ? AT_SHUTDOWN : AT_STARTUP,
                        true))
                .forEach(found::add);
        return found;
    }

    /** The init and destroy methods of a bean definition. */
    static List<Callback> of(Class<?> type, AbstractBeanDefinition definition) {
        List<Callback> found = new ArrayList<>();
        for (String name : names(definition.getInitMethodNames())) {
            find(type, name).ifPresent(method -> found.add(new Callback(method, "an init method", AT_STARTUP, true)));
        }
        if (definition.isPrototype()) {
            return found;
        }
        List<String> destroy = names(definition.getDestroyMethodNames());
        for (String name : destroy) {
            find(type, name)
                    .ifPresent(method -> found.add(new Callback(method, "a destroy method", AT_SHUTDOWN, true)));
        }
        boolean inferred = destroy.contains(AbstractBeanDefinition.INFER_METHOD)
                || (destroy.isEmpty() && AutoCloseable.class.isAssignableFrom(type));
        if (inferred && !DisposableBean.class.isAssignableFrom(type)) {
            Optional.ofNullable(ClassUtils.getMethodIfAvailable(type, "close", new Class<?>[0]))
                    .or(() -> Optional.ofNullable(ClassUtils.getMethodIfAvailable(type, "shutdown", new Class<?>[0])))
                    .ifPresent(method -> found.add(new Callback(
                            method,
                            "an inferred destroy method",
                            "Rename it, or declare the bean with @Bean(destroyMethod = \"\").",
                            false)));
        }
        return found;
    }

    private static List<String> names(String @Nullable [] names) {
        return names == null ? List.of() : List.of(names);
    }

    private static Optional<Method> find(Class<?> type, String name) {
        return Optional.ofNullable(ReflectionUtils.findMethod(type, name));
    }
}
