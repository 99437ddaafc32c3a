package io.distlock.lock.autoconfigure;

import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.spring.settings.ConditionalOnSwitch;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;

/** Auto-configuration that tells at the start that nothing is locked, as a property says so. Makes no beans. */
@AutoConfiguration
@ConditionalOnSwitch(value = "distlock.enabled", havingValue = false)
public final class DistlockDisabledAutoConfiguration {

    DistlockDisabledAutoConfiguration(BeanFactory beans) {
        ApplicationProblems.of(beans).reportAtStartup(LockProblem.DISABLED);
    }
}
