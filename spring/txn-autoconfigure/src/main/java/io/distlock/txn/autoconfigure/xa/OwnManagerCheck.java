package io.distlock.txn.autoconfigure.xa;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.JtaProblem;
import io.distlock.txn.autoconfigure.database.ManagerDataSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.jta.JtaTransactionManager;

/** Reports transaction managers of the application that keep {@code @Transactional} out of JTA. Confined to the thread that starts the context. */
record OwnManagerCheck(ListableBeanFactory beans, Problems problems) implements SmartInitializingSingleton {

    @Override
    public void afterSingletonsInstantiated() {
        Map<String, PlatformTransactionManager> managers = managers();
        List<String> onXa = managers.entrySet().stream()
                .filter(manager -> isLocalOnXa(manager.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        for (String name : onXa) {
            problems.reportAtStartup(JtaProblem.LOCAL_MANAGER, name);
        }
        if (onXa.isEmpty()
                && !managers.isEmpty()
                && managers.values().stream().noneMatch(JtaTransactionManager.class::isInstance)) {
            problems.reportAtStartup(JtaProblem.MANAGER_REPLACED, String.join("', '", managers.keySet()));
        }
    }

    /** A lazy bean may declare only the most general type. */
    private Map<String, PlatformTransactionManager> managers() {
        Map<String, PlatformTransactionManager> managers = new LinkedHashMap<>();
        for (String name : beans.getBeanNamesForType(TransactionManager.class, false, false)) {
            if (!beans.isTypeMatch(name, ReactiveTransactionManager.class)
                    && beans.getBean(name) instanceof PlatformTransactionManager manager) {
                managers.put(name, manager);
            }
        }
        return managers;
    }

    private static boolean isLocalOnXa(PlatformTransactionManager manager) {
        return !(manager instanceof JtaTransactionManager)
                && ManagerDataSource.of(manager).filter(XaStartupChecks::isXa).isPresent();
    }
}
