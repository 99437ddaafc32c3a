package io.distlock.txn.autoconfigure;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.spring.ConfiguredProperties;
import io.distlock.spring.settings.ValueBindHandler;
import java.util.List;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** Reports settings for remote calls that have no effect, because calls would then leave their transactions unnoticed. */
final class IncompleteSettings {

    private static final String ENABLED = "distlock.txn.http.enabled";
    private static final String TRANSPORT = "io.distlock.txn.transport.ServiceBranches";
    private static final List<String> DETAILS = List.of("services", "targets", "secret", "keys");

    private IncompleteSettings() {}

    static void check(DistributedTransactionProperties properties, Environment environment, Problems problems) {
        if (ServiceList.areReachable(environment)
                && !ClassUtils.isPresent(TRANSPORT, IncompleteSettings.class.getClassLoader())) {
            problems.report(CallProblem.MISSING_MODULE);
        }
        if (!properties.services().isEmpty()
                || ValueBindHandler.booleanOf(environment, ENABLED).isPresent()) {
            return;
        }
        if (StringUtils.hasText(properties.secret())) {
            throw new TransactionConfigurationException(
                    "distlock.txn.secret is set, but %s is empty, so calls to other services would leave their transactions"
                            .formatted(ServiceList.PROPERTY),
                    "List the services in %s, or set %s=false.".formatted(ServiceList.PROPERTY, ENABLED));
        }
        DETAILS.stream()
                .map("distlock.txn.http."::concat)
                .filter(name -> ConfiguredProperties.isSet(name, environment))
                .findFirst()
                .ifPresent(name -> problems.report(CallProblem.NOT_ENABLED, name));
    }
}
