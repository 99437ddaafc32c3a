package io.distlock.boot3.http;

import io.distlock.txn.autoconfigure.http.TargetClients;
import java.util.Map;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** Gives phase-two commands the SSL bundle of the application's clients. The starter reads it under its Spring Boot 4 name. */
@AutoConfiguration
@ConditionalOnClass(TargetClients.class)
public final class Boot3SslBundleAutoConfiguration {

    @Bean
    static BeanFactoryPostProcessor httpBranchSslBundleAlias(ConfigurableEnvironment environment) {
        return beans -> {
            String bundle = environment.getProperty(
                    "spring.http.client.ssl.bundle",
                    environment.getProperty("spring.http.reactiveclient.ssl.bundle", ""));
            if (!bundle.isEmpty()) {
                environment
                        .getPropertySources()
                        .addLast(new MapPropertySource(
                                "distlockSslBundleAlias", Map.of("spring.http.clients.ssl.bundle", bundle)));
            }
        };
    }
}
