package io.distlock.txn.autoconfigure.idempotency;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings of idempotent methods.
 *
 * @param enabled Whether methods may use the Idempotent annotation.
 * @param retention How long a key is remembered. A later call with the same key runs the method again. At least one second.
 * @param waitTime How long a repeat waits for a call with the same key that is still running, in whole seconds.
 */
@ConfigurationProperties("distlock.txn.idempotency")
public record IdempotencyProperties(
        @DefaultValue("false") boolean enabled,
        @DefaultValue("24h") Duration retention,
        @DefaultValue("5s") Duration waitTime) {

    static final String ENABLED = "distlock.txn.idempotency.enabled";

    public IdempotencyProperties {
        requireRange("retention", retention, Duration.ofDays(3650));
        requireRange("wait-time", waitTime, Duration.ofDays(1));
    }

    private static void requireRange(String property, Duration value, Duration max) {
        if (value.compareTo(Duration.ofSeconds(1)) < 0 || value.compareTo(max) > 0) {
            throw new IllegalArgumentException(
                    "distlock.txn.idempotency.%s is %d ms, must be between 1s and %dd. A number without a unit means milliseconds"
                            .formatted(property, value.toMillis(), max.toDays()));
        }
    }
}
