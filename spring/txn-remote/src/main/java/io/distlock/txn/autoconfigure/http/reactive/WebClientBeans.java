package io.distlock.txn.autoconfigure.http.reactive;

import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/** Adds the {@link BranchExchangeFilter} to client beans that do not come from Spring Boot's builder, such as most load-balanced ones. */
record WebClientBeans(BranchExchangeFilter filter) implements BeanPostProcessor {

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof ScopedObject) {
            return bean; // its targets are processed, and its scope may not be active
        }
        if (bean instanceof WebClient.Builder builder) {
            filter.addTo(builder);
        } else if (bean instanceof WebClient client && isBuiltBySpring(client)) {
            return filter.addTo(client.mutate()).build();
        }
        return bean;
    }

    /** Such a client is immutable, so a copy can replace it. A mock or a decorator must keep its identity. */
    private static boolean isBuiltBySpring(WebClient client) {
        return WebClient.builder()
                        .clientConnector((method, uri, request) -> Mono.empty())
                        .build()
                        .getClass()
                == client.getClass();
    }
}
