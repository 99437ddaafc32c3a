package io.distlock.boot3;

import io.distlock.diagnostics.catalog.ConfigProblem;
import io.distlock.spring.ConfigurationException;
import io.distlock.spring.settings.ApplicationProblems;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.PriorityOrdered;
import org.springframework.util.ClassUtils;

/** Stops an application that has activated a feature which needs Spring Boot 4, before any of its beans exists. */
final class UnsupportedFeatures implements BeanFactoryPostProcessor, PriorityOrdered {

    private static final String JTA = "io.distlock.txn.autoconfigure.xa.DistributedTransactionXaAutoConfiguration";
    private static final String GRPC = "io.distlock.txn.autoconfigure.grpc.GrpcBranchAutoConfiguration";
    private static final String TRANSACTIONS = "io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration";

    /** Jackson 3 shares its annotations with Jackson 2, whose version Spring Boot 3.5 manages. */
    private static final String JACKSON_2_21 = "com.fasterxml.jackson.annotation.JsonSerializeAs";

    private static final String LOCKS = "io.distlock.lock.autoconfigure.DistlockAutoConfiguration";

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        if (beans.containsBeanDefinition(JTA)) {
            throw new ConfigurationException(
                    "JTA mode (distlock.txn.xa.enabled) is not supported on Spring Boot 3.5",
                    "Remove the property, and set distlock.txn.services to join the application's own connections; or upgrade to Spring Boot 4.");
        }
        if (beans.containsBeanDefinition(GRPC)) {
            throw new ConfigurationException(
                    "Distributed transactions over gRPC are not supported on Spring Boot 3.5",
                    "Upgrade to Spring Boot 4. If no gRPC call has to join a transaction, add %s to spring.autoconfigure.exclude."
                            .formatted(GRPC));
        }
        if (beans.containsBeanDefinition(TRANSACTIONS)
                && !ClassUtils.isPresent(JACKSON_2_21, beans.getBeanClassLoader())) {
            throw new ConfigurationException(
                    "Distributed transactions need jackson-annotations 2.21 or later",
                    "Add the dependency com.fasterxml.jackson.core:jackson-annotations:2.21, which leaves the rest of Jackson 2"
                            + " unchanged; or upgrade to Spring Boot 3.5.16.");
        }
        if (beans.containsBeanDefinition(LOCKS) && lacksLockRegistry(beans)) {
            ApplicationProblems.of(beans)
                    .report(
                            ConfigProblem.LOCK_REGISTRY_UNSUPPORTED,
                            LockRegistryFailureAnalyzer.PROBLEM,
                            LockRegistryFailureAnalyzer.ACTION);
        }
    }

    /** Only a warning, because many applications have Spring Integration and need no registry. Those that inject one fail. */
    private static boolean lacksLockRegistry(ConfigurableListableBeanFactory beans) {
        String type = LockRegistryFailureAnalyzer.REGISTRY;
        ClassLoader loader = beans.getBeanClassLoader();
        return ClassUtils.isPresent(type, loader)
                && beans.getBeanNamesForType(ClassUtils.resolveClassName(type, loader), true, false).length == 0;
    }
}
