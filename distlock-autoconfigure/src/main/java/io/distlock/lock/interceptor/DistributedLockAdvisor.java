package io.distlock.lock.interceptor;

import io.distlock.diagnostics.Problems;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockMode;
import io.distlock.lock.interceptor.call.ActionInvocation;
import io.distlock.lock.interceptor.call.AfterTransaction;
import io.distlock.lock.interceptor.call.AnnotatedLocks;
import io.distlock.lock.interceptor.call.LockedData;
import io.distlock.lock.interceptor.call.SpringAfterTransaction;
import io.distlock.lock.interceptor.operation.KeyTextCheck;
import io.distlock.lock.interceptor.operation.LockOperation;
import io.distlock.lock.interceptor.operation.LockOperationSource;
import io.distlock.lock.interceptor.operation.LockPointcut;
import io.distlock.lock.interceptor.optimistic.OptimisticAttempts;
import io.distlock.lock.interceptor.optimistic.SpringTransactions;
import io.distlock.spring.OwnLocks;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.aopalliance.aop.Advice;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Pointcut;
import org.springframework.aop.support.AbstractPointcutAdvisor;
import org.springframework.util.function.SingletonSupplier;

/**
 * Runs methods with {@link io.distlock.lock.DistributedLock} under their locks. To be declared as a bean with the
 * infrastructure role, for Spring's auto-proxying. Makes the advice, and what it works with, when it is needed.
 *
 * <p>What {@code @Async} has sent to an executor waits for its lock and works there. Any other method that returns a {@code
 * CompletionStage} or a publisher does not keep its caller waiting: where the lock comes later, the method is called on a thread of the
 * advisor, which may block. For publishers, {@code onLost = FAIL} cancels the work as INTERRUPT does, because a commit further in
 * cannot be refused otherwise. Thread-safe.
 */
public final class DistributedLockAdvisor extends AbstractPointcutAdvisor implements OwnLocks {

    private static final long serialVersionUID = 1L;

    private final transient LockPointcut pointcut = new LockPointcut();
    private final transient AnnotatedLocks annotatedLocks = new AnnotatedLocks();
    private final transient OptimisticAttempts attempts = new OptimisticAttempts();
    private final transient SingletonSupplier<LockAdviceParts> parts;
    private final transient SingletonSupplier<LockedData> data;
    private final transient SingletonSupplier<DistributedLockInterceptor> advice;
    private final transient MixedModeCheck modes;
    private final transient MixedStoreCheck stores;
    private final transient KeyTextCheck keys;

    /**
     * @param order before that of the transaction advisors, after that of {@code @Async}
     * @param parts asked for when the first annotated method is found
     */
    public DistributedLockAdvisor(int order, Supplier<LockAdviceParts> parts) {
        setOrder(order);
        this.parts = SingletonSupplier.of(parts);
        Supplier<Problems> problems = () -> this.parts.obtain().problems();
        this.modes = new MixedModeCheck(problems);
        this.stores = new MixedStoreCheck(problems);
        this.keys = new KeyTextCheck(problems);
        this.data = SingletonSupplier.of(() -> new LockedData(
                annotatedLocks,
                SpringTransactions.arePresent() ? new SpringAfterTransaction() : AfterTransaction.NEVER,
                this.parts.obtain().sessions(),
                problems.get()));
        this.advice = SingletonSupplier.of(
                () -> new DistributedLockInterceptor(this.parts.obtain(), annotatedLocks, data(), attempts));
    }

    @Override
    public Pointcut getPointcut() {
        return pointcut;
    }

    @Override
    public Advice getAdvice() {
        return advice.obtain();
    }

    @Override
    public BooleanSupplier watch() {
        return annotatedLocks.kept().watch();
    }

    /** Runs an action as if it were a method with this annotation. */
    @SuppressWarnings({"unchecked", "NullAway"
    }) // the advice passes on the action's result, and adds only unchecked exceptions
    public <T extends @Nullable Object, E extends Exception> T call(
            LockManager manager, LockOperation operation, LockManager.LockedCallable<T, E> action) throws E {
        try {
            return (T) advice.obtain().invoke(new ActionInvocation(manager, action), operation);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Exception e) {
            throw (E) e;
        } catch (Throwable e) {
            throw new UndeclaredThrowableException(e);
        }
    }

    public LockedData data() {
        return data.obtain();
    }

    public MixedModeCheck modes() {
        return modes;
    }

    public MixedStoreCheck stores() {
        return stores;
    }

    public KeyTextCheck keys() {
        return keys;
    }

    /** Asks for the manager of a store, which fails if there is no such store, or it does not offer that mode. */
    void requireStore(String store, LockMode mode) {
        LockManagers managers = parts.obtain().managers().get();
        managers.get(store);
        managers.requireMode(store, mode);
    }

    void compareStore(LockOperation operation) {
        Supplier<LockManagers> managers = parts.obtain().managers();
        stores.compare(
                operation.name(), operation.store(), store -> managers.get().nameOf(store));
    }

    LockOperationSource operations() {
        return parts.obtain().operations();
    }

    public AnnotatedLocks annotatedLocks() {
        return annotatedLocks;
    }

    public OptimisticAttempts attempts() {
        return attempts;
    }
}
