package io.distlock.txn.autoconfigure.xa;

import io.distlock.spring.settings.StrictMode;
import io.distlock.txn.autoconfigure.database.ManagerDataSource;
import java.util.List;
import java.util.Map;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.jta.JtaTransactionManager;

/** Reports transaction managers of the application that keep {@code @Transactional} out of JTA. Confined to the thread that starts the context. */
final class OwnManagerCheck implements SmartInitializingSingleton {

    private static final Log logger = LogFactory.getLog(OwnManagerCheck.class);

    private final ListableBeanFactory beans;
    private final StrictMode strict;

    OwnManagerCheck(ListableBeanFactory beans, StrictMode strict) {
        this.beans = beans;
        this.strict = strict;
    }

    @Override
    public void afterSingletonsInstantiated() {
        Map<String, PlatformTransactionManager> managers =
                beans.getBeansOfType(PlatformTransactionManager.class, false, false);
        List<String> onXa = managers.entrySet().stream()
                .filter(manager -> isLocalOnXa(manager.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        for (String name : onXa) {
            strict.report(
                    logger,
                    "Transaction manager '%s' runs local transactions on an XA DataSource, so its methods fail in a distributed transaction."
                            .formatted(name),
                    "Remove that bean: distlock.txn.xa.enabled=true provides a JtaTransactionManager.");
        }
        if (onXa.isEmpty()
                && !managers.isEmpty()
                && managers.values().stream().noneMatch(JtaTransactionManager.class::isInstance)) {
            strict.report(
                    logger,
                    "Transaction manager '%s' replaces the JtaTransactionManager, so @Transactional does not cover the XA resources."
                            .formatted(String.join("', '", managers.keySet())),
                    "Remove that bean, or declare it with @Bean(defaultCandidate = false) and select it by name.");
        }
    }

    private static boolean isLocalOnXa(PlatformTransactionManager manager) {
        return !(manager instanceof JtaTransactionManager)
                && ManagerDataSource.of(manager).filter(XaStartupChecks::isXa).isPresent();
    }
}
