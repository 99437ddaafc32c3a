package io.distlock.txn.autoconfigure;

import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.spring.settings.ConditionalOnSwitch;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;

/** Auto-configuration that tells at the start that there are no distributed transactions, as a property says so. Makes no beans. */
@AutoConfiguration
@ConditionalOnSwitch(value = "distlock.txn.enabled", havingValue = false)
public final class DistributedTransactionDisabledAutoConfiguration {

    DistributedTransactionDisabledAutoConfiguration(BeanFactory beans) {
        ApplicationProblems.of(beans).reportAtStartup(TransactionProblem.DISABLED);
    }
}
