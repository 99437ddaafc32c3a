package io.distlock.spring;

import java.lang.reflect.Field;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/**
 * Searches the synchronizations of the {@linkplain DeferredCommit#isTransactionActive active transaction}. Spring's accessor copies and
 * sorts all of them, so it is used only if the field behind it is unavailable. Thread-safe.
 */
public final class ActiveSynchronizations {

    private static final @Nullable ThreadLocal<?> OF_SPRING = springsThreadLocal();

    private ActiveSynchronizations() {}

    /** Returns the first one of a type that meets the condition. */
    public static <T> @Nullable T find(Class<T> type, Predicate<T> condition) {
        for (Object each : all()) {
            if (type.isInstance(each) && condition.test(type.cast(each))) {
                return type.cast(each);
            }
        }
        return null;
    }

    private static Iterable<?> all() {
        DeferredCommit commit = DeferredCommit.withoutSpringTransaction().orElse(null);
        if (commit != null) {
            return commit.synchronizations();
        }
        return OF_SPRING != null && OF_SPRING.get() instanceof Iterable<?> registered
                ? registered
                : TransactionSynchronizationManager.getSynchronizations();
    }

    private static @Nullable ThreadLocal<?> springsThreadLocal() {
        Field field = ReflectionUtils.findField(
                TransactionSynchronizationManager.class, "synchronizations", ThreadLocal.class);
        return field != null && field.trySetAccessible()
                ? (ThreadLocal<?>) ReflectionUtils.getField(field, null)
                : null;
    }
}
