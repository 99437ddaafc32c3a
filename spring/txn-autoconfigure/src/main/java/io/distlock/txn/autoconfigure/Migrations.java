package io.distlock.txn.autoconfigure;

import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.Environment;
import org.springframework.orm.jpa.AbstractEntityManagerFactoryBean;
import org.springframework.orm.jpa.JpaVendorAdapter;

/** Recognizes the beans that change a schema at startup, and should wait for recovery. Recovery itself does not depend on them. Stateless. */
final class Migrations {

    private static final Set<String> TOOLS = Set.of(
            "org.flywaydb.core.Flyway",
            "liquibase.integration.spring.SpringLiquibase",
            "liquibase.integration.spring.MultiTenantSpringLiquibase");

    private Migrations() {}

    /** Spring Boot's script initializer and the JPA factory exist in most applications, so their settings decide. */
    static boolean isMigration(Object bean, Environment environment) {
        for (Class<?> type = bean.getClass(); type != null; type = type.getSuperclass()) {
            switch (type.getName()) {
                case "org.springframework.boot.jdbc.init.DataSourceScriptDatabaseInitializer" -> {
                    return "always".equalsIgnoreCase(environment.getProperty("spring.sql.init.mode"));
                }
                case "org.springframework.orm.jpa.AbstractEntityManagerFactoryBean" -> {
                    return Jpa.changesSchema(bean);
                }
                default -> {}
            }
        }
        return isTool(bean.getClass());
    }

    /** Whether the type alone shows that a bean migrates. */
    static boolean isTool(@Nullable Class<?> type) {
        return type != null && (TOOLS.contains(type.getName()) || isTool(type.getSuperclass()));
    }

    /** Loaded only with spring-orm. */
    private static final class Jpa {

        static boolean changesSchema(Object bean) {
            AbstractEntityManagerFactoryBean factory = (AbstractEntityManagerFactoryBean) bean;
            return Stream.<Map<String, ?>>concat(
                            Stream.of(factory.getJpaPropertyMap()),
                            Stream.ofNullable(factory.getJpaVendorAdapter()).map(JpaVendorAdapter::getJpaPropertyMap))
                    .flatMap(settings -> Stream.of(
                                    "hibernate.hbm2ddl.auto", "jakarta.persistence.schema-generation.database.action")
                            .flatMap(name -> Stream.ofNullable(settings.get(name))))
                    .anyMatch(action -> !Set.of("none", "validate").contains(action.toString()));
        }
    }
}
