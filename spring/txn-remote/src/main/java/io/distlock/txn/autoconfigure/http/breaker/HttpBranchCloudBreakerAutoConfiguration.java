package io.distlock.txn.autoconfigure.http.breaker;

import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.txn.autoconfigure.http.BranchCaller;
import io.distlock.txn.autoconfigure.http.HttpBranchAutoConfiguration;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.util.function.SingletonSupplier;

/** Keeps calls in their transaction when they pass through Spring Cloud CircuitBreaker. */
@AutoConfiguration(after = HttpBranchAutoConfiguration.class)
@ConditionalOnClass(CircuitBreakerFactory.class)
@ConditionalOnBean(BranchCaller.class)
public final class HttpBranchCloudBreakerAutoConfiguration {

    @Bean
    BreakerRuns httpBranchBreakerRuns(BranchCaller caller) {
        return new BreakerRuns(caller);
    }

    @Bean
    static BreakerFactories httpBranchBreakerFactories(ObjectProvider<BreakerRuns> runs, BeanFactory beans) {
        return new BreakerFactories(
                SingletonSupplier.of(() -> runs.getObject())::obtain, ApplicationProblems.of(beans));
    }
}
