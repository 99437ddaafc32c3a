package io.distlock.txn.autoconfigure.http.client;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;

/**
 * Adds the {@link BranchInterceptor} to client beans that do not come from Spring Boot's builders, such as most load-balanced ones.
 * Thread-safe.
 */
@SuppressWarnings("removal") // applications still use RestTemplate
final class RestClientBeans implements BeanPostProcessor, SmartInitializingSingleton {

    private final BranchInterceptor interceptor;
    private final ConfigurableListableBeanFactory beans;
    private final Set<String> templates = ConcurrentHashMap.newKeySet();

    RestClientBeans(BranchInterceptor interceptor, ConfigurableListableBeanFactory beans) {
        this.interceptor = interceptor;
        this.beans = beans;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof ScopedObject) {
            return bean; // its targets are processed, and its scope may not be active
        }
        if (bean instanceof RestTemplate template) {
            templates.add(name);
            RestTemplateGuard.attach(template, interceptor);
        } else if (bean instanceof RestClient.Builder builder) {
            RestClients.attach(builder, interceptor);
        } else if (bean instanceof RestClient client && isBuiltBySpring(client)) {
            return RestClients.attach(client.mutate(), interceptor).build();
        }
        return bean;
    }

    /** Other beans may have changed a template since. Singletons that were registered as instances, such as mocks, are left alone. */
    @Override
    public void afterSingletonsInstantiated() {
        for (String name : templates) {
            if (beans.getSingleton(name) instanceof RestTemplate template && !(template instanceof ScopedObject)) {
                RestTemplateGuard.attach(template, interceptor);
            }
        }
    }

    /** Such a client is immutable, so a copy can replace it. A mock or a decorator must keep its identity. */
    private static boolean isBuiltBySpring(RestClient client) {
        return RestClient.builder()
                        .requestFactory(new SimpleClientHttpRequestFactory())
                        .build()
                        .getClass()
                == client.getClass();
    }
}
