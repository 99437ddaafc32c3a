package io.distlock.txn.autoconfigure;

import io.distlock.spring.ConfiguredProperties;
import io.distlock.spring.settings.BooleanProperty;
import java.util.List;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/** Reports settings for remote calls that have no effect, because calls would then leave their transactions unnoticed. */
final class IncompleteSettings {

    private static final Log logger = LogFactory.getLog(IncompleteSettings.class);
    private static final String ENABLED = "distlock.txn.http.enabled";
    private static final List<String> DETAILS = List.of("services", "targets", "secret", "keys");

    private IncompleteSettings() {}

    static void check(DistributedTransactionProperties properties, Environment environment) {
        if (!properties.services().isEmpty()
                || BooleanProperty.read(environment, ENABLED).isPresent()) {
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
                .ifPresent(name -> logger.warn(
                        ("%s is set, but %s is not, so a rollback does not undo calls to other services. Set it to true, or to false"
                                        + " if that is intended.")
                                .formatted(name, ENABLED)));
    }
}
