package io.distlock.txn.autoconfigure.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Services and secrets that environment variables name, in an application as it starts. */
class TargetVariablesTests {

    @Test
    void servicesOfVariablesAlone() {
        HttpBranchProperties properties = read(
                Map.of(),
                Map.of(
                        "DISTLOCK_TXN_HTTP_TARGETS_ORDERS_URL", "http://orders",
                        "DISTLOCK_TXN_HTTP_TARGETS_STOCK_SERVICE_URL", "http://stock",
                        "DISTLOCK_TXN_HTTP_TARGETS_STOCK_SERVICE_CONNECT_TIMEOUT", "7s"));

        assertThat(properties.targets()).containsOnlyKeys("orders", "stock-service");
        assertThat(properties.targets().get("stock-service")).satisfies(target -> {
            assertThat(target.url()).isEqualTo("http://stock");
            assertThat(target.connectTimeout()).isEqualTo(Duration.ofSeconds(7));
        });
    }

    @Test
    void whatAVariableChangesInTheFileStaysOne() {
        HttpBranchProperties properties = read(
                Map.of(
                        "distlock.txn.http.keys.key-a", "old",
                        "distlock.txn.http.targets.StockService.url", "http://old"),
                Map.of(
                        "DISTLOCK_TXN_HTTP_KEYS_KEYA", "new",
                        "DISTLOCK_TXN_HTTP_TARGETS_STOCKSERVICE_URL", "http://new"));

        assertThat(properties.keys()).containsOnly(Map.entry("key-a", "new"));
        assertThat(properties.targets()).containsOnlyKeys("StockService");
        assertThat(properties.targets().get("StockService").url()).isEqualTo("http://new");
    }

    private static HttpBranchProperties read(Map<String, Object> file, Map<String, Object> variables) {
        StandardEnvironment environment = new StandardEnvironment();
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        environment.getPropertySources().replace(name, new SystemEnvironmentPropertySource(name, variables));
        environment.getPropertySources().addLast(new MapPropertySource("file", file));
        SpringApplication application = new SpringApplication(Settings.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.setEnvironment(environment);
        try (ConfigurableApplicationContext context = application.run()) {
            return context.getBean(HttpBranchProperties.class);
        }
    }

    @EnableConfigurationProperties(HttpBranchProperties.class)
    static class Settings {}
}
