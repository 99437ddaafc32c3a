package io.distlock.txn.autoconfigure;

import org.springframework.beans.BeanUtils;
import org.springframework.core.OverridingClassLoader;
import org.springframework.util.ClassUtils;

/** Stands for a class of an optional dependency. Reflection fails on members that name it if it is missing. */
public final class OptionalLibrary {

    private OptionalLibrary() {}

    /** Creates an instance in a class loader that lacks this class, and has its own copies of the type and its nested classes. */
    public static <T> T missingFrom(Class<? extends T> type, Class<T> api) {
        ClassLoader loader = new OverridingClassLoader(type.getClassLoader()) {
            @Override
            public Class<?> loadClass(String name) throws ClassNotFoundException {
                if (name.equals(OptionalLibrary.class.getName())) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name);
            }

            @Override
            protected boolean isEligibleForOverriding(String name) {
                return name.startsWith(type.getName());
            }
        };
        try {
            return api.cast(BeanUtils.instantiateClass(
                    ClassUtils.resolveClassName(type.getName(), loader).getConstructor()));
        } catch (NoSuchMethodException e) {
            throw new IllegalArgumentException(e);
        }
    }
}
