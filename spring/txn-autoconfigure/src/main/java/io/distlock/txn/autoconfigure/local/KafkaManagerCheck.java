package io.distlock.txn.autoconfigure.local;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.LocalProblem;
import javax.sql.DataSource;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.util.ClassUtils;

/**
 * Reports an application in which plain {@code @Transactional} uses Kafka's transaction manager although there is a database. Setting a
 * transaction id prefix causes this, because Spring Boot then creates no JDBC transaction manager.
 */
public final class KafkaManagerCheck implements SmartInitializingSingleton {

    private static final String KAFKA_MANAGER = "org.springframework.kafka.transaction.KafkaTransactionManager";

    private final ListableBeanFactory beans;
    private final Problems problems;

    public KafkaManagerCheck(ListableBeanFactory beans, Problems problems) {
        this.beans = beans;
        this.problems = problems;
    }

    @Override
    public void afterSingletonsInstantiated() {
        String[] managers = beans.getBeanNamesForType(PlatformTransactionManager.class, true, false);
        Class<?> only = managers.length == 1 ? beans.getType(managers[0]) : null;
        if (only != null
                && ClassUtils.getUserClass(only).getName().equals(KAFKA_MANAGER)
                && beans.getBeanNamesForType(DataSource.class, true, false).length > 0) {
            problems.reportAtStartup(LocalProblem.ONLY_KAFKA_MANAGER, managers[0]);
        }
    }
}
