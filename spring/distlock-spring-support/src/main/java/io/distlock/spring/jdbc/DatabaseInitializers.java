package io.distlock.spring.jdbc;

import io.distlock.diagnostics.catalog.ConfigProblem;
import io.distlock.spring.settings.ApplicationProblems;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.sql.init.dependency.DatabaseInitializerDetector;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.core.io.support.SpringFactoriesLoader;

/**
 * Runs Flyway, Liquibase, {@code schema.sql} and other database initializers before a table is first used. This happens on demand, because a declared
 * bean dependency would form a cycle in an application that migrates under a lock.
 */
public final class DatabaseInitializers {

    private DatabaseInitializers() {}

    /**
     * Runs the initializers that have not run yet. Does nothing while one is running, since it may be the caller.
     *
     * @param excluded bean names to ignore, such as that of a caller that is an initializer itself
     */
    public static void run(ConfigurableListableBeanFactory beans, String... excluded) {
        Set<String> names = detect(beans);
        List.of(excluded).forEach(names::remove);
        if (names.stream().anyMatch(beans::isCurrentlyInCreation)) {
            return;
        }
        for (String name : names) {
            try {
                beans.getBean(name);
            } catch (BeanCreationException e) {
                if (!e.contains(BeanCurrentlyInCreationException.class)) {
                    throw e;
                }
                ApplicationProblems.of(beans).report(ConfigProblem.EARLY_TABLE_USE, name);
                return;
            }
        }
    }

    private static Set<String> detect(ConfigurableListableBeanFactory beans) {
        Environment environment =
                beans.getBean(ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME, Environment.class);
        Set<String> names = new LinkedHashSet<>();
        SpringFactoriesLoader.forDefaultResourceLocation(beans.getBeanClassLoader())
                .load(
                        DatabaseInitializerDetector.class,
                        SpringFactoriesLoader.ArgumentResolver.of(Environment.class, environment))
                .forEach(detector -> names.addAll(detector.detect(beans)));
        return names;
    }
}
