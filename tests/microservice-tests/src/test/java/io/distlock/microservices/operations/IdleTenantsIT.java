package io.distlock.microservices.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.ServiceMode;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** An instance with a pool for each tenant, none of which is in use. */
class IdleTenantsIT {

    private static final List<String> TENANTS =
            IntStream.range(0, 8).mapToObj(i -> "tenant" + i).toList();

    @Test
    void tenantsOfOneServerShareOneConnection() {
        try (Cluster cluster = new Cluster()) {
            cluster.start(
                    "order",
                    Tenants.class,
                    ServiceMode.JOINED.configuration(),
                    "distlock.txn.xa.enabled=false",
                    "urls="
                            + String.join(
                                    ",", TENANTS.stream().map(cluster::url).toList()));

            Cluster.eventually(() -> assertThat(cluster.jdbc("order")
                            .sql("SELECT count(*) FROM pg_stat_activity WHERE datname LIKE 'tenant%'")
                            .query(Integer.class)
                            .single())
                    .isLessThanOrEqualTo(1));
        }
    }

    @EnableAutoConfiguration(exclude = {DataSourceAutoConfiguration.class, HibernateJpaAutoConfiguration.class})
    static class Tenants {

        @Bean
        static BeanDefinitionRegistryPostProcessor pools(Environment environment) {
            return registry -> {
                RootBeanDefinition main = poolOf(environment.getRequiredProperty("spring.datasource.url"));
                main.setPrimary(true);
                registry.registerBeanDefinition("main", main);
                String[] urls = environment.getRequiredProperty("urls", String[].class);
                for (int i = 0; i < urls.length; i++) {
                    registry.registerBeanDefinition(TENANTS.get(i), poolOf(urls[i]));
                }
            };
        }

        private static RootBeanDefinition poolOf(String url) {
            return new RootBeanDefinition(HikariDataSource.class, () -> {
                HikariDataSource pool = new HikariDataSource();
                pool.setJdbcUrl(url);
                pool.setUsername("postgres");
                pool.setMinimumIdle(0);
                return pool;
            });
        }
    }
}
