package io.distlock.txn.autoconfigure.cache;

import io.distlock.spring.settings.ConditionalOnSwitch;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.TransactionEngines;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Role;

/** Auto-configuration that makes the caches of Spring and MyBatis follow the outcome of distributed transactions. */
@AutoConfiguration(after = DistributedTransactionAutoConfiguration.class)
@ConditionalOnBean(TransactionEngines.class)
@ConditionalOnSwitch(value = "distlock.txn.caches.enabled", matchIfMissing = true)
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
public final class DistributedTransactionCacheAutoConfiguration {

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static CachePostProcessor distributedTransactionCachePostProcessor(ConfigurableListableBeanFactory beans) {
        return new CachePostProcessor(beans);
    }
}
