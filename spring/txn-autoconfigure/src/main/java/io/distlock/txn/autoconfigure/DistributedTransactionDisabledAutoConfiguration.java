package io.distlock.txn.autoconfigure;

import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.spring.settings.ConditionalOnSwitch;
import io.distlock.txn.DistributedTransaction;
import java.lang.reflect.AnnotatedElement;
import java.util.stream.Stream;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ReflectionUtils;

/** Auto-configuration that reports annotated methods while a property disables distributed transactions. Makes no beans. */
@AutoConfiguration
@ConditionalOnSwitch(value = "distlock.txn.enabled", havingValue = false)
public final class DistributedTransactionDisabledAutoConfiguration {

    DistributedTransactionDisabledAutoConfiguration(ConfigurableListableBeanFactory beans) {
        if (Stream.of(beans.getBeanDefinitionNames()).anyMatch(name -> isAnnotated(beans, name))) {
            ApplicationProblems.of(beans).reportAtStartup(TransactionProblem.DISABLED);
        }
    }

    private static boolean isAnnotated(ConfigurableListableBeanFactory beans, String name) {
        try {
            Class<?> type = beans.getType(name, false);
            return type != null
                    && Stream.<AnnotatedElement>concat(
                                    Stream.of(type), Stream.of(ReflectionUtils.getAllDeclaredMethods(type)))
                            .anyMatch(element -> MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY)
                                    .isPresent(DistributedTransaction.class));
        } catch (BeansException | IllegalStateException | LinkageError cannotInspect) {
            return false;
        }
    }
}
