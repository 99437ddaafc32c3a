package io.distlock.spring.proxy;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.stream.Stream;
import org.springframework.aop.support.AopUtils;
import org.springframework.util.ClassUtils;

/**
 * Rejects annotated methods that a proxy cannot intercept.
 *
 * @param protection what such a method would run without, such as {@code lock}
 */
public record InterceptionRules(String protection, Errors errors) {

    /** Creates the exception of the annotation. */
    public interface Errors {
        RuntimeException create(Method method, String problem, String action);
    }

    /** Checks what holds for every kind of proxy. */
    public void checkDeclaration(Method method, Class<?> targetClass) {
        if (Modifier.isPrivate(method.getModifiers()) || Modifier.isStatic(method.getModifiers())) {
            throw rejection(
                    method,
                    Modifier.isPrivate(method.getModifiers()) ? "private" : "static",
                    "Make it a public method of the bean.");
        }
        if (Modifier.isFinal(method.getModifiers()) && !isOfInterface(method, targetClass)) {
            throw rejection(method, "final", "Remove final from it.");
        }
        if (Modifier.isFinal(targetClass.getModifiers()) && targetClass.getInterfaces().length == 0) {
            throw rejection(method, "in a final class", "Remove final from the class; a record is always final.");
        }
    }

    /** Rejects a final method if the bean is a CGLIB proxy. */
    public void checkSubclassProxy(Method method, Object bean) {
        if (AopUtils.isCglibProxy(bean) && Modifier.isFinal(method.getModifiers())) {
            throw rejection(method, "final", "Remove final from it.");
        }
    }

    /** Rejects a method that a JDK proxy does not have. */
    public void requireInInterface(Method method, Object proxy) {
        try {
            AopUtils.selectInvocableMethod(method, proxy.getClass());
        } catch (IllegalStateException e) {
            throw rejection(
                    method,
                    "in no interface of its JDK proxy",
                    "Declare it in an interface, or set spring.aop.proxy-target-class to true.");
        }
    }

    public RuntimeException rejection(Method method, String what, String action) {
        return errors.create(
                method,
                "it is %s, so a proxy cannot intercept it and it would run without its %s".formatted(what, protection),
                action);
    }

    private static boolean isOfInterface(Method method, Class<?> targetClass) {
        return Stream.of(ClassUtils.getAllInterfacesForClass(targetClass))
                .anyMatch(type -> ClassUtils.hasMethod(type, method.getName(), method.getParameterTypes()));
    }
}
