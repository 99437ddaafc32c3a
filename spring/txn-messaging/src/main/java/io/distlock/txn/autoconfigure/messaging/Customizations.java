package io.distlock.txn.autoconfigure.messaging;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.MessageProblem;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.aop.TargetSource;
import org.springframework.aop.framework.Advised;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Finds what an application has changed in a template or its factory, also behind proxies. Stateless. */
final class Customizations {

    private static final Log logger = LogFactory.getLog(Customizations.class);

    /** The subclasses in these libraries route, batch or await replies, and a consumer receives the same messages without them. */
    private static final List<String> LIBRARIES =
            List.of("org.springframework.kafka.", "org.springframework.amqp.", "org.apache.rocketmq.");

    private Customizations() {}

    /** Reads a setting that has a setter, but no public getter. */
    static Optional<Object> read(Object bean, String name) {
        Object target = targetOf(bean);
        Class<?> library = target.getClass();
        while (library != Object.class && !isInLibrary(library)) {
            library = library.getSuperclass();
        }
        Field field = ReflectionUtils.findField(library, name);
        if (field == null) {
            throw new IllegalStateException("This version of %s has no field %s".formatted(library.getName(), name));
        }
        ReflectionUtils.makeAccessible(field);
        return Optional.ofNullable(ReflectionUtils.getField(field, target));
    }

    /** Returns those of the named methods that the application's own classes declare, as {@code Class.method()}, as far as they can be inspected. */
    static Set<String> overrides(Object bean, Set<String> names) {
        Set<String> found = new TreeSet<>();
        try {
            for (Class<?> type = ClassUtils.getUserClass(targetOf(bean));
                    type != Object.class && !isInLibrary(type) && !Proxy.isProxyClass(type);
                    type = type.getSuperclass()) {
                for (Method method : type.getDeclaredMethods()) {
                    if (!method.isSynthetic() && names.contains(method.getName())) {
                        found.add("%s.%s()".formatted(ClassUtils.getShortName(type), method.getName()));
                    }
                }
            }
        } catch (RuntimeException | LinkageError e) {
            logger.debug("Cannot inspect " + bean.getClass().getName(), e);
        }
        return found;
    }

    /** Throws if there are overrides, unless the application has accepted that they are skipped. */
    static void reportOverrides(Problems problems, String template, Set<String> overrides, String replacement) {
        if (!overrides.isEmpty()) {
            problems.report(MessageProblem.CUSTOMIZATION_SKIPPED, template, String.join(", ", overrides), replacement);
        }
    }

    static boolean isInLibrary(Class<?> type) {
        return !type.getName().contains(ClassUtils.CGLIB_CLASS_SEPARATOR)
                && LIBRARIES.stream().anyMatch(type.getName()::startsWith);
    }

    private static Object targetOf(Object bean) {
        if (!(bean instanceof Advised proxy)) {
            return bean;
        }
        TargetSource source = proxy.getTargetSource();
        try {
            Object target = source.getTarget();
            if (target == null) {
                return bean;
            }
            source.releaseTarget(target);
            return targetOf(target);
        } catch (Exception e) {
            throw new IllegalStateException("The target of a proxy is unavailable: " + source, e);
        }
    }
}
