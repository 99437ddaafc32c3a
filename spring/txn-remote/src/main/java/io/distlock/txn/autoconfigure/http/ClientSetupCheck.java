package io.distlock.txn.autoconfigure.http;

import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.spring.settings.ApplicationProblems;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/** Reports at startup the clients whose calls can bypass a transaction without a warning at run time. Creates no beans. */
record ClientSetupCheck(HttpTargets targets, ConfigurableListableBeanFactory beans)
        implements SmartInitializingSingleton {

    /** Spring Cloud Alibaba defines it if {@code feign.sentinel.enabled} is set and the application has no builder of its own. */
    private static final String SENTINEL_BUILDER = "feignSentinelBuilder";

    /** The post-processors change these in place, so every reference to such a bean propagates transactions. */
    private static final List<String> MUTABLE_CLIENTS = List.of(
            "org.springframework.web.client.RestTemplate",
            "org.springframework.web.client.RestClient$Builder",
            "org.springframework.web.reactive.function.client.WebClient$Builder",
            "feign.Feign$Builder");

    private static final List<String> IMMUTABLE_CLIENTS = List.of(
            "org.springframework.web.client.RestClient",
            "org.springframework.web.reactive.function.client.WebClient",
            "org.springframework.boot.restclient.RestTemplateBuilder",
            "org.springframework.boot.web.client.RestTemplateBuilder", // Spring Boot 3
            "feign.Client");

    @Override
    public void afterSingletonsInstantiated() {
        if (targets.all().isEmpty()) {
            return;
        }
        if (beans.containsBeanDefinition(SENTINEL_BUILDER)) {
            ApplicationProblems.of(beans).reportAtStartup(CallProblem.SENTINEL_FALLBACK);
        }
        for (String name : beans.getSingletonNames()) {
            List<String> users = directUsersOfFactory(name);
            if (!users.isEmpty()) {
                ApplicationProblems.of(beans).reportAtStartup(CallProblem.CLIENT_FACTORY, name, users);
            }
        }
    }

    /** Names the beans that inject a client's factory, unless the client can be expected to propagate transactions anyway. */
    private List<String> directUsersOfFactory(String name) {
        try {
            String[] users = beans.getDependentBeans(BeanFactory.FACTORY_BEAN_PREFIX + name);
            if (users.length == 0 || !(beans.getSingleton(name) instanceof FactoryBean<?> factory) || !isClient(name)) {
                return List.of();
            }
            boolean isBuiltFromBean =
                    Stream.of(beans.getDependenciesForBean(name)).anyMatch(this::isClient);
            boolean isAlsoBean =
                    beans.getDependentBeans(name).length > 0 || Stream.of(users).anyMatch(this::isClient);
            return isBuiltFromBean || (isAlsoBean && factory.isSingleton() && isOneOf(MUTABLE_CLIENTS, name))
                    ? List.of()
                    : Stream.of(users).filter(user -> !isClient(user)).toList();
        } catch (RuntimeException | LinkageError unknownType) {
            return List.of();
        }
    }

    private boolean isClient(String name) {
        return isOneOf(MUTABLE_CLIENTS, name) || isOneOf(IMMUTABLE_CLIENTS, name);
    }

    private boolean isOneOf(List<String> types, String name) {
        Class<?> actual = beans.containsBean(name) ? beans.getType(name, false) : null;
        ClassLoader loader = beans.getBeanClassLoader();
        return actual != null
                && types.stream()
                        .filter(type -> ClassUtils.isPresent(type, loader))
                        .anyMatch(type ->
                                ClassUtils.resolveClassName(type, loader).isAssignableFrom(actual));
    }
}
