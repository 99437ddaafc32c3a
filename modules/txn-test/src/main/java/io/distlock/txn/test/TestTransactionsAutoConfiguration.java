package io.distlock.txn.test;

import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import io.distlock.txn.autoconfigure.manager.SpringTransactionCoordinator;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.transaction.PlatformTransactionManager;

/** Auto-configuration of the transactions of tests, for {@link AutoConfigureTestTransactions}. */
@AutoConfiguration(
        after = DistributedTransactionAdviceAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration",
            "org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration" // Spring Boot 3.5
        })
public final class TestTransactionsAutoConfiguration {

    static final String MANAGER = "distributedTestTransactionManager";

    /** No candidate for others, so that the application goes on with its own manager. */
    @Bean(name = MANAGER, autowireCandidate = false)
    @ConditionalOnMissingBean(name = MANAGER)
    PlatformTransactionManager distributedTestTransactionManager(
            SpringTransactionCoordinator coordinator, ObjectProvider<PlatformTransactionManager> managers) {
        return new TestTransactionManager(coordinator.manager(), managers);
    }
}
