package io.distlock.lock.interceptor;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.lock.interceptor.optimistic.SpringTransactions;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.config.SingletonBeanRegistry;

/** Warns if a post-processor hides a bean's {@link LockManager#call} behind the default method, which ignores transactions. Thread-safe. */
final class DecoratorCheck {

    private final Set<String> managers = ConcurrentHashMap.newKeySet();

    void created(Object bean, String name) {
        if (bean instanceof LockManager && !inheritsCall(bean) && SpringTransactions.arePresent()) {
            managers.add(name);
        }
    }

    void check(SingletonBeanRegistry beans, Problems problems) {
        for (String name : managers) {
            if (beans.getSingleton(name) instanceof LockManager exposed && inheritsCall(exposed)) {
                problems.warn(LockProblem.UNDELEGATED_CALL, exposed.getClass().getName());
            }
        }
    }

    private static boolean inheritsCall(Object manager) {
        try {
            return manager.getClass()
                            .getMethod("call", LockRequest.class, LockManager.LockedCallable.class)
                            .getDeclaringClass()
                    == LockManager.class;
        } catch (NoSuchMethodException | LinkageError unknown) {
            return false;
        }
    }
}
