package io.distlock.txn.autoconfigure.joined;

import io.distlock.txn.TransactionCoordinator.Scope;
import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.cglib.core.SpringNamingPolicy;
import org.springframework.cglib.proxy.Callback;
import org.springframework.cglib.proxy.CallbackFilter;
import org.springframework.cglib.proxy.Enhancer;
import org.springframework.cglib.proxy.Factory;
import org.springframework.cglib.proxy.MethodInterceptor;
import org.springframework.cglib.proxy.MethodProxy;
import org.springframework.cglib.proxy.NoOp;
import org.springframework.core.NativeDetector;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.util.ReflectionUtils;

/**
 * Reports the template methods of a transaction manager to the distributed transaction of the thread. No listener learns the propagation of
 * a transaction, and a proxy would lose the manager's class, because its public methods are final. The bean is therefore replaced by a copy
 * of a generated subclass. Without a distributed transaction, each method only calls its superclass. Thread-safe.
 */
final class ManagerSubclass implements MethodInterceptor {

    private static final Set<String> OBSERVED =
            Set.of("doGetTransaction", "doBegin", "prepareSynchronization", "doCommit");
    private static final CallbackFilter FILTER = method -> OBSERVED.contains(method.getName()) ? 1 : 0;

    private final String name;
    private final boolean joins;

    private ManagerSubclass(String name, boolean joins) {
        this.name = name;
        this.joins = joins;
    }

    /** @param joins false if its transactions are independent of distributed ones */
    static PlatformTransactionManager copyOf(AbstractPlatformTransactionManager manager, String name, boolean joins) {
        Object copy = new SpringObjenesis().newInstance(subclassOf(manager.getClass(), name));
        ReflectionUtils.doWithFields(
                manager.getClass(),
                field -> {
                    ReflectionUtils.makeAccessible(field);
                    field.set(copy, field.get(manager));
                },
                field -> !Modifier.isStatic(field.getModifiers()));
        ((Factory) copy).setCallbacks(new Callback[] {NoOp.INSTANCE, new ManagerSubclass(name, joins)});
        return (PlatformTransactionManager) copy;
    }

    @Override
    public @Nullable Object intercept(Object manager, Method method, Object[] arguments, MethodProxy proxy)
            throws Throwable {
        JoinedTransaction transaction = JoinedTransaction.current().orElse(null);
        if (transaction == null) {
            return proxy.invokeSuper(manager, arguments);
        }
        LocalTransactions locals = transaction.locals();
        switch (method.getName()) {
            case "doGetTransaction" -> locals.beforeLookup();
            case "doBegin" -> {
                try (Scope beginning = locals.beginning((TransactionDefinition) arguments[1], joins)) {
                    return proxy.invokeSuper(manager, arguments);
                }
            }
            case "prepareSynchronization" -> {
                proxy.invokeSuper(manager, arguments);
                locals.entered((DefaultTransactionStatus) arguments[0], (TransactionDefinition) arguments[1], joins);
                return null;
            }
            default -> {
                DefaultTransactionStatus status = (DefaultTransactionStatus) arguments[0];
                locals.beforeCommit(status, name);
                proxy.invokeSuper(manager, arguments);
                locals.committed(status, manager);
                return null;
            }
        }
        return proxy.invokeSuper(manager, arguments);
    }

    private static Class<?> subclassOf(Class<?> type, String name) {
        if (NativeDetector.inNativeImage()) {
            throw new TransactionConfigurationException(
                    "Joined connections are not available in a native image", "Use JTA: distlock.txn.xa.enabled=true.");
        }
        if (Modifier.isFinal(type.getModifiers())) {
            throw new TransactionConfigurationException(
                    "Transaction manager '%s' cannot join distributed transactions, because %s is final"
                            .formatted(name, type.getName()),
                    "Remove the final modifier, or declare a Kotlin class as open.");
        }
        Enhancer enhancer = new Enhancer() {
            @Override
            @SuppressWarnings("rawtypes")
            protected void filterConstructors(Class superclass, List constructors) {
                // No constructor is called, so none has to be accessible.
            }
        };
        enhancer.setSuperclass(type);
        enhancer.setNamingPolicy(SpringNamingPolicy.INSTANCE);
        enhancer.setCallbackFilter(FILTER);
        enhancer.setCallbackTypes(new Class<?>[] {NoOp.class, MethodInterceptor.class});
        return enhancer.createClass();
    }
}
