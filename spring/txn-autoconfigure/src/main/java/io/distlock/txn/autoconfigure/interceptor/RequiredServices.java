package io.distlock.txn.autoconfigure.interceptor;

import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.spring.proxy.Findings;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.Propagation;
import io.distlock.txn.autoconfigure.CallableServices;
import io.distlock.txn.autoconfigure.ServiceList;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.MethodClassKey;
import org.springframework.core.env.Environment;

/** Resolves and validates the {@code writesTo} attribute of each method, once. Thread-safe. */
final class RequiredServices {

    private final BeanFactory beans;
    private final Environment environment;
    private final Map<MethodClassKey, List<String>> resolved = new ConcurrentHashMap<>();

    RequiredServices(BeanFactory beans, Environment environment) {
        this.beans = beans;
        this.environment = environment;
    }

    /** Returns the names in lower case, with unresolved placeholders. */
    static List<String> declaredOn(Method method, Class<?> type) {
        return DistributedTransactionAttributeSource.findAnnotation(method, type).stream()
                .flatMap(annotation -> Stream.of(annotation.writesTo()))
                .flatMap(RequiredServices::split)
                .map(name -> name.toLowerCase(Locale.ROOT))
                .toList();
    }

    /**
     * Returns the services in which the method must write; none if transactions do not propagate.
     *
     * @throws DistributedTransactionConfigurationException if no call could satisfy the attribute
     */
    List<String> of(Method method, Class<?> type) {
        Method specific = AopUtils.getMostSpecificMethod(method, type);
        MethodClassKey key = new MethodClassKey(specific, type);
        List<String> names = resolved.get(key);
        if (names == null) { // not computeIfAbsent, because resolving can create beans
            names = DistributedTransactionAttributeSource.findAnnotation(specific, type)
                    .filter(annotation -> annotation.writesTo().length > 0)
                    .map(annotation -> resolve(annotation, specific))
                    .orElse(List.of());
            resolved.put(key, names);
        }
        return names;
    }

    private List<String> resolve(DistributedTransaction annotation, Method method) {
        CallableServices services =
                beans.getBeanProvider(CallableServices.class).getIfAvailable();
        if (services == null) {
            if (!ServiceList.areReplacedInTest(environment)) {
                ApplicationProblems.of(beans)
                        .report(
                                ServiceList.areDisabled(environment)
                                        ? CallProblem.DISABLED_WRITE_CHECK
                                        : CallProblem.UNCHECKED_WRITES,
                                Findings.describe(method));
            }
            return List.of();
        }
        if (annotation.propagation() == Propagation.NEVER || annotation.propagation() == Propagation.NOT_SUPPORTED) {
            throw new DistributedTransactionConfigurationException(
                    method,
                    "it has writesTo, but no call joins with propagation " + annotation.propagation(),
                    "Remove one of the two attributes.");
        }
        List<String> names = Stream.of(annotation.writesTo())
                .flatMap(text ->
                        DistributedTransactionAttributeSource.resolve(
                                environment::resolveRequiredPlaceholders, method, "writesTo", text)
                                .stream())
                .flatMap(RequiredServices::split)
                .toList();
        names.forEach(name -> requireCallable(name, services, method));
        return names;
    }

    private static Stream<String> split(String names) {
        return Stream.of(names.split(",")).map(String::strip).filter(name -> !name.isEmpty());
    }

    private static void requireCallable(String name, CallableServices services, Method method) {
        if (name.equalsIgnoreCase(services.self())) {
            throw new DistributedTransactionConfigurationException(
                    method,
                    "writesTo names '%s', which is this service's own name".formatted(name),
                    "Name only the services that it calls.");
        }
        if (services.names().stream().noneMatch(name::equalsIgnoreCase)) {
            throw new DistributedTransactionConfigurationException(
                    method,
                    "writesTo names '%s', but transactions propagate only to %s"
                            .formatted(name, new TreeSet<>(services.names())),
                    "Correct the name, or list it in %s and not in %s."
                            .formatted(ServiceList.PROPERTY, ServiceList.INDEPENDENT));
        }
    }
}
