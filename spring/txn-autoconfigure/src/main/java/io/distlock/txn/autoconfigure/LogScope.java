package io.distlock.txn.autoconfigure;

import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.core.env.Environment;

/** Which applications use one decision log. */
public enum LogScope {

    /** All services of a transaction connect to the same log. */
    SHARED,

    /** Each service keeps a log in its own database, and a branch in doubt asks the initiating service. */
    SERVICE;

    /** The name of the service that owns the log; empty for a shared log. */
    public Optional<String> owner(Environment environment) {
        if (this == SHARED) {
            return Optional.empty();
        }
        return Optional.of(serviceName(environment)
                .orElseThrow(() -> new TransactionConfigurationException(
                        "distlock.txn.log.scope is 'service', but this service has no name",
                        "Set spring.application.name or distlock.txn.http.service.")));
    }

    static Optional<String> serviceName(Environment environment) {
        return Stream.of("distlock.txn.http.service", "spring.application.name")
                .map(property -> environment.getProperty(property, ""))
                .filter(name -> !name.isBlank())
                .findFirst();
    }
}
