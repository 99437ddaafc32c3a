package io.distlock.txn.autoconfigure.xa;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.transaction.autoconfigure.TransactionManagerCustomizers;
import org.springframework.transaction.jta.JtaTransactionManager;

/**
 * Applies {@code spring.transaction.*}, execution listeners and customizers to the auto-configured JTA manager. It waits until all beans
 * exist: Hibernate needs that manager, so a listener that uses a repository would otherwise form a cycle. Confined to the thread that starts
 * the context.
 */
record JtaManagerCustomization(BeanFactory beans) implements SmartInitializingSingleton {

    @Override
    public void afterSingletonsInstantiated() {
        beans.getBeanProvider(JtaTransactionManager.class).stream()
                .filter(DistributedJtaTransactionManager.class::isInstance)
                .forEach(this::customize);
    }

    private void customize(JtaTransactionManager manager) {
        beans.getBeanProvider(TransactionManagerCustomizers.class)
                .ifAvailable(customizers -> customizers.customize(manager));
        // Listeners that register themselves may have done so already.
        manager.setTransactionExecutionListeners(
                new ArrayList<>(new LinkedHashSet<>(manager.getTransactionExecutionListeners())));
        // A failed commit has already rolled back if it could. Spring would also report an unknown outcome as a
        // rollback.
        manager.setRollbackOnCommitFailure(false);
    }
}
