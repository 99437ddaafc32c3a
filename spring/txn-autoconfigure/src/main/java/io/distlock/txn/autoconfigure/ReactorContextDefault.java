package io.distlock.txn.autoconfigure;

import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.spring.settings.ValueBindHandler;
import io.micrometer.context.ContextRegistry;
import java.util.Map;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Mono;

/** Makes Reactor's automatic context propagation the default where reactive code needs it, and checks that Spring Boot has activated it. */
record ReactorContextDefault(ConfigurableListableBeanFactory beans, ConfigurableEnvironment environment) {

    private static final String PROPERTY = "spring.reactor.context-propagation";
    private static final String SOURCE = "distlockReactorDefaults";
    private static final String REMEDY =
            "Leave %s unset or at auto, and keep io.micrometer:context-propagation on the class path. Spring Boot 4 also needs"
                            .formatted(PROPERTY)
                    + " spring-boot-reactor, which its WebFlux and WebClient starters bring.";

    /** Marks a WebFlux application. The type of its context has another name in Spring Boot 3. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    static final class ReactiveServer {}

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

    void check() {
        boolean isServer = isNeededByServer();
        if ((isServer || isNeededByClients()) && !isHookActive()) {
            ApplicationProblems.of(beans)
                    .reportAtStartup(isServer ? CallProblem.REACTOR_CONTEXT : CallProblem.WEB_CLIENT_CONTEXT, REMEDY);
        }
    }

    private boolean isHookActive() {
        return ClassUtils.isPresent("io.micrometer.context.ContextRegistry", beans.getBeanClassLoader())
                && Probe.restoresThreadLocals();
    }

    private boolean isNeededByServer() {
        return beans.getBeanNamesForType(ReactiveServer.class, false, false).length > 0
                && (ServiceList.areReachable(environment)
                        || ValueBindHandler.booleanOf(environment, "distlock.txn.idempotency.enabled")
                                .orElse(false));
    }

    private boolean isNeededByClients() {
        return ServiceList.areReachable(environment)
                && ClassUtils.isPresent(
                        "org.springframework.web.reactive.function.client.WebClient", beans.getBeanClassLoader());
    }

    /** Tries the hook, because older versions of Reactor do not reveal whether it is active. */
    private static final class Probe {

        static synchronized boolean restoresThreadLocals() {
            String key = Probe.class.getName();
            ThreadLocal<Boolean> restored = new ThreadLocal<>();
            ContextRegistry.getInstance().registerThreadLocalAccessor(key, restored);
            try {
                return Boolean.TRUE.equals(Mono.fromSupplier(restored::get)
                        .contextWrite(context -> context.put(key, true))
                        .block());
            } finally {
                ContextRegistry.getInstance().removeThreadLocalAccessor(key);
            }
        }
    }
}
