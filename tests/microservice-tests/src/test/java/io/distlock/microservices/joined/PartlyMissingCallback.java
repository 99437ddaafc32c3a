package io.distlock.microservices.joined;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.core.OverridingClassLoader;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.util.ClassUtils;

/** Works, although reflection fails on a class that it uses. */
final class PartlyMissingCallback implements TransactionSynchronization {

    static TransactionSynchronization create(Class<? extends TransactionSynchronization> type) {
        String own = PartlyMissingCallback.class.getName();
        ClassLoader loader = new OverridingClassLoader(PartlyMissingCallback.class.getClassLoader()) {
            @Override
            public Class<?> loadClass(String name) throws ClassNotFoundException {
                if (name.equals(Library.class.getName())) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name);
            }

            @Override
            protected boolean isEligibleForOverriding(String name) {
                return name.startsWith(own);
            }
        };
        return (TransactionSynchronization)
                BeanUtils.instantiateClass(ClassUtils.resolveClassName(type.getName(), loader));
    }

    @Override
    public void afterCommit() {
        Utility.calls++;
    }

    static final class WithOwnField implements TransactionSynchronization {
        @Nullable
        Library optional;

        @Override
        public void afterCommit() {}
    }

    static final class Utility {
        static int calls;
        static @Nullable Library optional;

        private Utility() {}
    }

    interface Library {}
}
