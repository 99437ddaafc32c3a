package io.distlock.txn.test;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.SimpleBeanDefinitionRegistry;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.mock.env.MockPropertySource;

@Tag("slow")
class SingleServicePropertiesTests {

    private static final String URL = "spring.datasource.url";
    private static final String DRIVER = "spring.datasource.driver-class-name";
    private static final String HTTP = "distlock.txn.http.enabled";
    private static final String SERVER = "jdbc:postgresql:orders";

    private final MockPropertySource application = new MockPropertySource()
            .withProperty(URL, SERVER)
            .withProperty(DRIVER, "org.postgresql.Driver")
            .withProperty(HTTP, "true")
            .withProperty("distlock.txn.services", "order, stock");

    @Test
    void overridesTheApplication() {
        StandardEnvironment environment = apply(Map.of());

        assertThat(environment.getProperty(URL)).startsWith("jdbc:h2:mem:");
        assertThat(environment.getProperty(HTTP)).isEqualTo("false");
    }

    @Test
    void changesNothingWithoutListedServices() {
        application.setProperty("distlock.txn.services", "");

        StandardEnvironment environment = apply(Map.of());

        assertThat(environment.getProperty(URL)).isEqualTo(SERVER);
        assertThat(environment.getProperty(HTTP)).isEqualTo("true");
    }

    @Test
    void propertiesOfTheTestTakePrecedence() {
        StandardEnvironment environment = apply(Map.of(URL, "jdbc:postgresql:test", HTTP, "true"));

        assertThat(environment.getProperty(URL)).isEqualTo("jdbc:postgresql:test");
        assertThat(environment.getProperty(DRIVER)).isEqualTo("org.postgresql.Driver");
        assertThat(environment.getProperty(HTTP)).isEqualTo("true");
    }

    @Test
    void replacementCanBeDisabled() {
        assertThat(apply(Map.of("spring.test.database.replace", "none")).getProperty(URL))
                .isEqualTo(SERVER);
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc:h2:mem:own", "jdbc:tc:postgresql:18:///orders"})
    void keepsADatabaseForTests(String url) {
        application.setProperty(URL, url);

        assertThat(apply(Map.of()).getProperty(URL)).isEqualTo(url);
    }

    private StandardEnvironment apply(Map<String, Object> ofTest) {
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().addFirst(new MapPropertySource("test", ofTest));
        environment.getPropertySources().addLast(application);
        new SingleServiceProperties(environment).postProcessBeanDefinitionRegistry(new SimpleBeanDefinitionRegistry());
        return environment;
    }
}
