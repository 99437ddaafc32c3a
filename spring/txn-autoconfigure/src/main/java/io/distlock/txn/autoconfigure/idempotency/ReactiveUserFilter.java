package io.distlock.txn.autoconfigure.idempotency;

import io.micrometer.context.ContextRegistry;
import java.security.Principal;
import java.util.Optional;
import org.springframework.security.core.context.ReactiveSecurityContextHolder;
import org.springframework.util.ClassUtils;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import reactor.core.publisher.Mono;

/**
 * Puts the user of a request into the Reactor context, from which context propagation sets {@link ReactiveUsers#CURRENT}. Spring Security's
 * own accessor supplies only a {@code Mono}, for which a call on an event loop cannot wait. Having no order, this filter follows those of the
 * application, which may authenticate. Thread-safe.
 */
final class ReactiveUserFilter implements WebFilter {

    private static final String KEY = ReactiveUsers.class.getName();

    private final ReactiveUsers users;

    ReactiveUserFilter(ReactiveUsers users) {
        this.users = users;
        if (ClassUtils.isPresent("io.micrometer.context.ContextRegistry", ReactiveUserFilter.class.getClassLoader())) {
            Propagation.register();
        }
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        return exchange.<Principal>getPrincipal()
                .switchIfEmpty(CurrentPrincipal.HAS_SECURITY ? SpringSecurity.principal() : Mono.empty())
                .filter(CurrentPrincipal::isAuthenticated)
                .doOnNext(user -> users.authenticated())
                .map(Optional::of)
                .defaultIfEmpty(Optional.empty())
                .flatMap(user -> chain.filter(exchange).contextWrite(context -> context.put(KEY, user)));
    }

    private static final class Propagation {

        /** Replaces the accessor that another application context has registered. */
        static void register() {
            ContextRegistry.getInstance().registerThreadLocalAccessor(KEY, ReactiveUsers.CURRENT);
        }
    }

    private static final class SpringSecurity {

        static Mono<Principal> principal() {
            return ReactiveSecurityContextHolder.getContext()
                    .flatMap(context -> Mono.justOrEmpty(context.getAuthentication()));
        }
    }
}
