package io.distlock.lock.interceptor.session;

import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.springframework.aop.SpringProxy;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.SingletonBeanRegistry;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Opens the objects in which an application passes entities: containers, lambdas and its own classes, but not beans. It reads fields and calls only
 * the JDK, because the collection of another library can be remote. Thread-safe.
 */
final class Containers {

    private final BeanFactory beans;
    private final Map<Class<?>, List<Field>> fields = new ConcurrentHashMap<>();

    Containers(BeanFactory beans) {
        this.beans = beans;
    }

    boolean isPlainValue(Object value) {
        return value instanceof Enum || (ClassUtils.isSimpleValueType(value.getClass()) && isOfJdk(value.getClass()));
    }

    /** @param isLocal whether it is known to be a collection in memory */
    List<?> contentOf(Object value, boolean isLocal) {
        if (value instanceof Object[] all) {
            return Arrays.asList(all);
        }
        List<Object> content = new ArrayList<>();
        if (isLocal || isOfJdk(value.getClass()) || value instanceof ArrayList || value instanceof HashMap) {
            content.addAll(elementsOf(value));
        }
        if (!isLocal) {
            for (Field field : fields.computeIfAbsent(value.getClass(), this::fieldsOf)) {
                content.add(ReflectionUtils.getField(field, value));
            }
        }
        return content;
    }

    private static List<?> elementsOf(Object value) {
        try {
            if (value instanceof Collection<?> all) {
                return Arrays.asList(all.toArray());
            } else if (value instanceof Map<?, ?> map) {
                return List.of(map.keySet().toArray(), map.values().toArray());
            } else if (value instanceof Map.Entry<?, ?> entry) {
                return Arrays.asList(entry.getKey(), entry.getValue());
            } else if (value instanceof AtomicReference<?> reference) {
                return Collections.singletonList(reference.get());
            }
            return value instanceof Optional<?> optional ? optional.stream().toList() : List.of();
        } catch (RuntimeException e) {
            // A view of a lazy collection, or a collection that another thread is changing. The flush checks what this
            // misses.
            return List.of();
        }
    }

    private List<Field> fieldsOf(Class<?> type) {
        List<Field> found = new ArrayList<>();
        if (!isOfJdk(type) && !isBean(type)) {
            ReflectionUtils.doWithFields(
                    type,
                    found::add,
                    field -> !Modifier.isStatic(field.getModifiers())
                            && !field.getType().isPrimitive()
                            && !isOfJdk(field.getDeclaringClass())
                            && (isOwn(field.getDeclaringClass()) || holdsContent(field.getGenericType()))
                            && field.trySetAccessible());
        }
        return found;
    }

    /** A lambda can capture the target of a bean's proxy. */
    private boolean isBean(Class<?> type) {
        if (SpringProxy.class.isAssignableFrom(type)) {
            return true;
        }
        return beans instanceof SingletonBeanRegistry registry
                && Stream.of(registry.getSingletonNames())
                        .map(registry::getSingleton)
                        .anyMatch(bean -> bean != null
                                && (bean.getClass() == type || AopProxyUtils.ultimateTargetClass(bean) == type));
    }

    /** The modules of an application usually share only the domain of their packages. */
    private boolean isOwn(Class<?> type) {
        return type.isSynthetic()
                || type.isRecord()
                || type.getEnclosingMethod() != null
                || (AutoConfigurationPackages.has(beans)
                        && AutoConfigurationPackages.get(beans).stream()
                                .anyMatch(root -> domainOf(root).equals(domainOf(type.getPackageName()))));
    }

    private static List<String> domainOf(String packageName) {
        return Stream.of(packageName.split("\\.", -1))
                .limit(packageName.startsWith("org.springframework.") ? 3 : 2)
                .toList();
    }

    /** Whether the field of a library's class is declared for entities, or for whatever the class contains, like the content of a page. */
    private static boolean holdsContent(Type type) {
        if (type instanceof ParameterizedType generic) {
            return Stream.of(generic.getActualTypeArguments()).anyMatch(Containers::holdsContent);
        } else if (type instanceof WildcardType wildcard) {
            return holdsContent(wildcard.getUpperBounds()[0]);
        } else if (type instanceof Class<?> plain) {
            return plain == Object[].class
                    || Stream.of(plain.getAnnotations())
                            .map(Annotation::annotationType)
                            .anyMatch(annotation -> annotation.getName().equals("jakarta.persistence.Entity"));
        }
        return type instanceof TypeVariable || type instanceof GenericArrayType;
    }

    private static boolean isOfJdk(Class<?> type) {
        return type.getName().startsWith("java.");
    }
}
