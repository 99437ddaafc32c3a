package io.distlock.boot3tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.boot3.SpringBoot3AutoConfiguration;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration;
import org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration;
import org.springframework.boot.context.annotation.Configurations;

class AutoConfigurationOrderIT {

    @Test
    void adapterDoesNotMoveDataAccessAheadOfOtherLibraries() {
        Class<?>[] order = Configurations.getClasses(AutoConfigurations.of(
                SpringBoot3AutoConfiguration.class,
                TransactionAutoConfiguration.class,
                DataSourceAutoConfiguration.class,
                CompanyAutoConfiguration.class));

        assertThat(order).startsWith(SpringBoot3AutoConfiguration.class, CompanyAutoConfiguration.class);
    }

    /** It precedes Spring Boot's only because of its name. */
    @AutoConfiguration
    static class CompanyAutoConfiguration {}
}
