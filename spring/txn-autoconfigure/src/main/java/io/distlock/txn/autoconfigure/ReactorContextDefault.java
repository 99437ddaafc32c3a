package io.distlock.txn.autoconfigure;

import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.spring.settings.ValueBindHandler;
import java.util.Map;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.web.context.reactive.ReactiveWebApplicationContext;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Hooks;

/** Makes Reactor's automatic context propagation the default where reactive code needs it, and checks that Spring Boot has activated it. */
record ReactorContextDefault(ApplicationContext context, ConfigurableEnvironment environment) {

    private static final String PROPERTY = "spring.reactor.context-propagation";
    private static final String SOURCE = "distlockReactorDefaults";
    private static final String REMEDY =
            "Leave %s unset or at auto, and keep io.micrometer:context-propagation on the class path. Spring Boot 4 also needs"
                            .formatted(PROPERTY)
                    + " spring-boot-reactor, which its WebFlux and WebClient starters bring.";

    /** Describes the default for the startup line; empty unless it applies. */
    static String summary(ConfigurableEnvironment environment) {
        return environment.getPropertySources().contains(SOURCE) ? "; default: %s=auto".formatted(PROPERTY) : "";
    }

    /** To be called before Spring Boot binds the property. */
    void apply() {
        if ((isNeededByServer() || isNeededByClients()) && !environment.containsProperty(PROPERTY)) {
            environment.getPropertySources().addLast(new MapPropertySource(SOURCE, Map.of(PROPERTY, "auto")));
        }
    }

    void check(BeanFactory beans) {
        boolean isServer = isNeededByServer();
        if ((isServer || isNeededByClients()) && !Hooks.isAutomaticContextPropagationEnabled()) {
            ApplicationProblems.of(beans)
                    .reportAtStartup(isServer ? CallProblem.REACTOR_CONTEXT : CallProblem.WEB_CLIENT_CONTEXT, REMEDY);
        }
    }

    private boolean isNeededByServer() {
        return context instanceof ReactiveWebApplicationContext
                && (ServiceList.areReachable(environment)
                        || ValueBindHandler.booleanOf(environment, "distlock.txn.idempotency.enabled")
                                .orElse(false));
    }

    private boolean isNeededByClients() {
        return ServiceList.areReachable(environment)
                && ClassUtils.isPresent(
                        "org.springframework.web.reactive.function.client.WebClient", context.getClassLoader());
    }
}
