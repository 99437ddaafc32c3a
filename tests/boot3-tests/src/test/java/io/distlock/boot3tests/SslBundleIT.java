package io.distlock.boot3tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.boot3.http.Boot3SslBundleAutoConfiguration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class SslBundleIT {

    @ParameterizedTest
    @ValueSource(strings = {"client", "reactiveclient"})
    void bundleOfTheClientsHasTheNameThatTheStarterReads(String client) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(Boot3SslBundleAutoConfiguration.class))
                .withPropertyValues("spring.http." + client + ".ssl.bundle=services")
                .run(context -> assertThat(context.getEnvironment().getProperty("spring.http.clients.ssl.bundle"))
                        .isEqualTo("services"));
    }
}
