package io.distlock.documentation.snippet.order;

import com.zaxxer.hikari.HikariDataSource;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration(proxyBeanMethods = false)
class BillingDatabase {

    @Bean(defaultCandidate = false)
    @Qualifier("billing")
    @ConfigurationProperties("billing.datasource")
    DataSource billingDataSource() {
        return new HikariDataSource();
    }
}
