package io.distlock.lock.interceptor;

import java.util.List;
import java.util.function.Consumer;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecutionListener;

/** Makes every transaction manager ask the listeners before a commit, also those that Spring Boot has not made. */
public final class LockLostListenerRegistrar implements SmartInitializingSingleton {

    private final Consumer<Consumer<ConfigurableTransactionManager>> managers;
    private final List<TransactionExecutionListener> listeners;

    /** @param managers applies an action to each manager, now or when it is created */
    public LockLostListenerRegistrar(
            Consumer<Consumer<ConfigurableTransactionManager>> managers, TransactionExecutionListener... listeners) {
        this.managers = managers;
        this.listeners = List.of(listeners);
    }

    @Override
    public void afterSingletonsInstantiated() {
        managers.accept(manager -> {
            for (TransactionExecutionListener listener : listeners) {
                if (!manager.getTransactionExecutionListeners().contains(listener)) {
                    manager.addListener(listener);
                }
            }
        });
    }
}
