package io.distlock.txn.autoconfigure;

import io.distlock.spring.settings.ValueBindHandler;
import org.springframework.core.env.Environment;

/** How the application's databases take part in distributed transactions, according to its properties. */
public enum Integration {
    JTA("JTA"),
    JOINED("joined connections"),
    LOCAL("local transactions"),
    NONE("none");

    private final String description;

    Integration(String description) {
        this.description = description;
    }

    public static Integration of(Environment environment) {
        if (ValueBindHandler.booleanOf(environment, "distlock.txn.xa.enabled").orElse(false)) {
            return JTA;
        }
        if (!ValueBindHandler.booleanOf(environment, "distlock.txn.local.enabled")
                .orElse(true)) {
            return NONE;
        }
        return ServiceList.areListed(environment) ? JOINED : LOCAL;
    }

    /** Its name in the manual. */
    String description() {
        return description;
    }
}
