package io.distlock.microservices.joined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.ServiceMode;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.MapPropertySource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** A pool in Spring Cloud's refresh scope is reported, and the remedy survives a refresh that changes its address. */
@ExtendWith(OutputCaptureExtension.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RefreshedPoolIT {

    private static final String REMEDY = "without @RefreshScope";

    @AutoClose
    private final Cluster cluster = new Cluster();

    @Test
    void scopedPoolFailsStartup() {
        assertThatException()
                .isThrownBy(() -> start("stock", ScopedPool.class))
                .withStackTraceContaining(JoinedProblem.UNPROCESSED_BEAN.tag())
                .withStackTraceContaining(REMEDY);
    }

    @Test
    void acceptedScopedPoolIsReportedAtStartupAndInBothRoles(CapturedOutput output) {
        String accepted = JoinedProblem.UNPROCESSED_BEAN.id();
        try (ConfigurableApplicationContext stock = start("stock", ScopedPool.class, accepted);
                ConfigurableApplicationContext order = start("order", ScopedPool.class, accepted)) {
            assertThat(output.getAll().lines())
                    .filteredOn(line -> line.contains("WARN") && line.contains(JoinedProblem.UNPROCESSED_BEAN.tag()))
                    .hasSize(2)
                    .allMatch(line -> line.contains(REMEDY));

            assertThatException().isThrownBy(() -> Cluster.inTransaction(order, () -> call(order, stock)));
            Cluster.eventually(() -> assertThat(output.getAll().lines())
                    .anyMatch(line -> line.contains(JoinedProblem.FOREIGN_CONNECTION.tag()) && line.contains(REMEDY)));
            assertThatException()
                    .isThrownBy(() -> Cluster.inTransaction(order, order.getBean(Sales.class)::sell))
                    .withMessageContainingAll(JoinedProblem.FOREIGN_CONNECTION.tag(), REMEDY);
            assertThat(List.of(order, stock)).extracting(this::sales).containsOnly(0);
        }
    }

    @Test
    void singletonPoolsKeepTheirDatabasesThroughARefresh() throws Exception {
        try (ConfigurableApplicationContext stock = start("stock", SingletonPool.class);
                ConfigurableApplicationContext account = cluster.start(
                        withSales("account"),
                        OtherDataSource.class,
                        ServiceMode.JOINED.configuration(),
                        "spring.cloud.refresh.never-refreshable=com.zaxxer.hikari.HikariDataSource,"
                                + DriverManagerDataSource.class.getName());
                ConfigurableApplicationContext order = start("order", SingletonPool.class)) {
            List<ConfigurableApplicationContext> services = List.of(order, stock, account);
            Runnable sellAndRefresh = () -> {
                order.getBean(Sales.class).sell();
                call(order, stock);
                call(order, account);
                assertThat(cluster.database().preparedTransactions()).isEqualTo(2);
                services.forEach(this::refreshWithAnotherAddress);
            };

            Cluster.inTransaction(order, sellAndRefresh);
            cluster.awaitNothingPrepared();
            assertThatException()
                    .isThrownBy(() -> Cluster.inTransaction(order, () -> {
                        sellAndRefresh.run();
                        throw new IllegalStateException("declined");
                    }))
                    .withMessage("declined");
            cluster.awaitNothingPrepared();

            assertThat(services).extracting(this::sales).containsOnly(1);
        }
    }

    private ConfigurableApplicationContext start(String service, Class<?> application) {
        return start(service, application, "");
    }

    private ConfigurableApplicationContext start(String service, Class<?> application, String accepted) {
        // JDBC locks would reject a scoped pool.
        return cluster.start(
                withSales(service),
                application,
                ServiceMode.JOINED.configuration(),
                "distlock.enabled=false",
                "distlock.diagnostics.warn=" + accepted);
    }

    private String withSales(String service) {
        cluster.jdbc(service).sql("CREATE TABLE IF NOT EXISTS sale (n INT)").update();
        cluster.jdbc(service).sql("DELETE FROM sale").update();
        return service;
    }

    private void refreshWithAnotherAddress(ConfigurableApplicationContext service) {
        String url = cluster.url("other");
        service.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource(
                        "moved", Map.of("spring.datasource.url", url, "spring.datasource.hikari.jdbc-url", url)));
        service.getBean(ContextRefresher.class).refresh();
        assertThat(service.getBean(DataSourceProperties.class).getUrl()).isEqualTo(url);
    }

    private int sales(ConfigurableApplicationContext service) {
        return cluster.jdbc(nameOf(service))
                .sql("SELECT count(*) FROM sale")
                .query(Integer.class)
                .single();
    }

    private static void call(ConfigurableApplicationContext caller, ConfigurableApplicationContext service) {
        caller.getBean(RestClient.Builder.class)
                .build()
                .post()
                .uri("http://" + nameOf(service) + "/sales")
                .retrieve()
                .toBodilessEntity();
    }

    private static String nameOf(ConfigurableApplicationContext service) {
        return service.getEnvironment().getRequiredProperty("spring.application.name");
    }

    @RestController
    static class Sales {

        private final JdbcTemplate jdbc;

        Sales(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @PostMapping("/sales")
        @Transactional
        public void sell() {
            jdbc.update("INSERT INTO sale VALUES (1)");
        }
    }

    @EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
    @Import(Sales.class)
    static class Service {

        @Bean
        @LoadBalanced
        RestClient.Builder http() {
            return RestClient.builder();
        }
    }

    static class ScopedPool extends Service {

        @Bean
        @RefreshScope
        DataSource dataSource(DataSourceProperties properties) {
            return properties.initializeDataSourceBuilder().build();
        }
    }

    static class SingletonPool extends Service {

        @Bean
        @ConfigurationProperties("spring.datasource.hikari")
        HikariDataSource dataSource(DataSourceProperties properties) {
            return properties
                    .initializeDataSourceBuilder()
                    .type(HikariDataSource.class)
                    .build();
        }
    }

    static class OtherDataSource extends Service {

        @Bean
        @ConfigurationProperties("spring.datasource")
        DriverManagerDataSource dataSource() {
            return new DriverManagerDataSource();
        }
    }
}
