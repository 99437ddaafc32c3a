package io.distlock.txn.autoconfigure.cache;

import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.autoconfigure.database.HibernateSessions;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Role;

/** Auto-configuration that makes the caches of Spring and MyBatis follow the outcome of distributed transactions. */
@AutoConfiguration(after = DistributedTransactionAutoConfiguration.class)
@ConditionalOnBean(TransactionEngines.class)
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
public final class DistributedTransactionCacheAutoConfiguration {

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static CachePostProcessor distributedTransactionCachePostProcessor(BeanFactory beans) {
        HibernateSessions.checkInternals(CachePostProcessor.class.getPackageName() + ".SecondLevelCache");
        return new CachePostProcessor(beans);
    }
}
