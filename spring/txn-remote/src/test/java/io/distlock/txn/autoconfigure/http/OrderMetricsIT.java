package io.distlock.txn.autoconfigure.http;

import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.core.Ordered;
import org.springframework.web.filter.ServerHttpObservationFilter;

/** How orders look in {@code http.server.requests} of the service that gets them: stock has servlets, payment WebFlux. */
class OrderMetricsIT {

    private static Services services;

    @BeforeAll
    static void start() throws Exception {
        services = new Services("shop", "stock", "payment");
        services.start("stock", WebApplicationType.SERVLET, "spring.profiles.active=measured");
        services.start("payment", WebApplicationType.REACTIVE, "spring.profiles.active=measured");
        services.start("shop", WebApplicationType.SERVLET);
    }

    @AfterAll
    static void stop() {
        services.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"stock", "payment"})
    void ordersOfAllTransactionsHaveOneUri(String service) throws Exception {
        services.transact(() -> services.pod("shop").bean(CallClients.class).work(service, "measured"));

        await().atMost(TestTimeout.LIMIT)
                .until(() -> services.pod(service).bean(Uris.class).seen.contains("/txn/branches/**"));
    }

    /** The tag {@code uri} of each request that was answered. */
    static final class Uris implements ObservationHandler<Observation.Context> {

        private final List<String> seen = new CopyOnWriteArrayList<>();

        @Override
        public void onStop(Observation.Context context) {
            if (context.getLowCardinalityKeyValue("uri") != null) {
                seen.add(context.getLowCardinalityKeyValue("uri").getValue());
            }
        }

        @Override
        public boolean supportsContext(Observation.Context context) {
            return true;
        }
    }

    /** What Boot's actuator brings. */
    @Configuration(proxyBeanMethods = false)
    @Profile("measured")
    static class Measured {

        @Bean
        Uris uris() {
            return new Uris();
        }

        @Bean
        ObservationRegistry observations(Uris uris) {
            ObservationRegistry registry = ObservationRegistry.create();
            registry.observationConfig().observationHandler(uris);
            return registry;
        }

        @Bean
        @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
        FilterRegistrationBean<ServerHttpObservationFilter> observationFilter(ObservationRegistry observations) {
            FilterRegistrationBean<ServerHttpObservationFilter> filter =
                    new FilterRegistrationBean<>(new ServerHttpObservationFilter(observations));
            filter.setOrder(Ordered.HIGHEST_PRECEDENCE + 1);
            return filter;
        }
    }
}
