package io.distlock.txn.autoconfigure.synchronization;

import io.distlock.spring.LibraryInternals;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.context.event.ApplicationListenerMethodAdapter;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalApplicationListener;
import org.springframework.transaction.support.ResourceHolderSynchronization;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Reads the members of Spring's synchronizations that have no public accessor. */
public final class SpringInternals {

    private static final @Nullable Field HOLDER =
            ReflectionUtils.findField(ResourceHolderSynchronization.class, "resourceHolder");
    private static final @Nullable Method OWNS_HOLDER =
            ReflectionUtils.findMethod(ResourceHolderSynchronization.class, "shouldUnbindAtCompletion");

    private static final String LISTENER_METHOD = "targetMethod";

    private SpringInternals() {}

    /**
     * Fails if this version of Spring lacks a member or a class that this package relies on. Call it at startup, so that no request is the
     * first to notice.
     *
     * @param feature the subject of the message
     */
    public static void verify(String feature) {
        LibraryInternals internals = LibraryInternals.of("Spring Framework")
                .field(ApplicationListenerMethodAdapter.class, LISTENER_METHOD)
                .expect(HOLDER != null, "ResourceHolderSynchronization.resourceHolder")
                .expect(OWNS_HOLDER != null, "ResourceHolderSynchronization.shouldUnbindAtCompletion");
        ClassLoader loader = SpringInternals.class.getClassLoader();
        for (String nested : SynchronizationKind.nestedClasses()) {
            if (ClassUtils.isPresent(nested.substring(0, nested.indexOf('$')), loader)) {
                internals.expect(ClassUtils.isPresent(nested, loader), nested);
            }
        }
        internals.require(feature);
    }

    /** The resource holder of a {@link ResourceHolderSynchronization}. */
    public static Object holderOf(TransactionSynchronization synchronization) {
        Field field = Objects.requireNonNull(HOLDER);
        ReflectionUtils.makeAccessible(field);
        return Objects.requireNonNull(ReflectionUtils.getField(field, synchronization));
    }

    /** Whether a {@link ResourceHolderSynchronization} bound its holder, and did not find it on the thread. */
    public static boolean ownsHolder(TransactionSynchronization synchronization) {
        Method method = Objects.requireNonNull(OWNS_HOLDER);
        ReflectionUtils.makeAccessible(method);
        return Boolean.TRUE.equals(ReflectionUtils.invokeMethod(method, synchronization));
    }

    /** The {@code @TransactionalEventListener} method that a synchronization runs after the commit or rollback, if any. */
    static Optional<Method> listenerMethodOf(TransactionSynchronization synchronization) {
        return listenerOf(synchronization)
                .filter(listener -> listener instanceof ApplicationListenerMethodAdapter
                        && listener.getTransactionPhase() != TransactionPhase.BEFORE_COMMIT)
                .map(listener -> (Method) new DirectFieldAccessor(listener).getPropertyValue(LISTENER_METHOD));
    }

    /** The event listener that a synchronization runs, if any. */
    public static Optional<TransactionalApplicationListener<?>> listenerOf(TransactionSynchronization synchronization) {
        Field field =
                ReflectionUtils.findField(synchronization.getClass(), null, TransactionalApplicationListener.class);
        return field != null
                        && ApplicationFields.tryOpen(field)
                        && ReflectionUtils.getField(field, synchronization)
                                instanceof TransactionalApplicationListener<?> listener
                ? Optional.of(listener)
                : Optional.empty();
    }
}
