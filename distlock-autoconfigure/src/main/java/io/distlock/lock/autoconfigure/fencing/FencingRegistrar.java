package io.distlock.lock.autoconfigure.fencing;

import io.distlock.diagnostics.Supertypes;
import io.distlock.lock.autoconfigure.LockConfigurationException;
import io.distlock.lock.autoconfigure.advice.TransactionManagerBeans;
import io.distlock.lock.interceptor.FencingTransactionListener;
import java.util.List;
import java.util.Set;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.TransactionManager;

/**
 * Makes transaction managers ask the listener before a commit. The listener is no bean, as Spring Boot would hand that to excluded
 * managers too, and before other listeners.
 */
final class FencingRegistrar implements SmartInitializingSingleton {

    private static final String JTA = "org.springframework.transaction.jta.JtaTransactionManager";

    private final ConfigurableListableBeanFactory beans;
    private final TransactionManagerBeans managers;
    private final Set<String> excluded;
    private final FencingTransactionListener listener;

    FencingRegistrar(
            ConfigurableListableBeanFactory beans,
            TransactionManagerBeans managers,
            Set<String> excluded,
            FencingTransactionListener listener) {
        this.beans = beans;
        this.managers = managers;
        this.excluded = excluded;
        this.listener = listener;
    }

    @Override
    public void afterSingletonsInstantiated() {
        requireKnown(List.of(beans.getBeanNamesForType(TransactionManager.class)));
        managers.forEach((name, manager) -> {
            if (beans.containsLocalBean(name) && !excluded.contains(name)) {
                refuseJta(name, manager);
                manager.addListener(listener);
            }
        });
    }

    private void requireKnown(List<String> names) {
        excluded.stream().filter(name -> !names.contains(name)).findFirst().ifPresent(unknown -> {
            throw new LockConfigurationException(
                    "distlock.fencing.jdbc.excluded-managers names '%s', which is not a transaction manager bean"
                            .formatted(unknown),
                    "Name one of %s.".formatted(names));
        });
    }

    /** By name, as the class needs others that may be absent. */
    private static void refuseJta(String name, Object manager) {
        if (Supertypes.include(manager.getClass(), JTA::equals)) {
            throw new LockConfigurationException(
                    "Fencing tokens cannot be checked in transactions of '%s', which is a JtaTransactionManager"
                            .formatted(name),
                    "Call JdbcFencingGuard in the transaction, and set"
                            + " distlock.fencing.jdbc.excluded-managers=%s.".formatted(name));
        }
    }
}
