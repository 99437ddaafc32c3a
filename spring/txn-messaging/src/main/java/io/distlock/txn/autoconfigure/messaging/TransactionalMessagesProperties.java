package io.distlock.txn.autoconfigure.messaging;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings of transactional messages.
 *
 * @param enabled Whether to provide the TransactionalMessages bean and deliver stored messages.
 * @param dataSource Name of the DataSource bean that stores messages. The only or primary one if not set.
 * @param connections Maximum number of database connections that are opened for messages, in addition to the application's pool.
 * @param retryInterval Time after which a failed delivery is first retried. At least one second.
 * @param ordered Whether messages with the same destination and key are first delivered in order, across transactions, instances and
 *     failures. A duplicate can arrive after later messages. If false, only the messages of one call wait for each other.
 */
@ConfigurationProperties("distlock.txn.messages")
public record TransactionalMessagesProperties(
        @DefaultValue("false") boolean enabled,
        @Nullable String dataSource,
        @DefaultValue("4") int connections,
        @DefaultValue("10s") Duration retryInterval,
        @DefaultValue("true") boolean ordered) {

    public TransactionalMessagesProperties {
        if (connections < 1) {
            throw new IllegalArgumentException(
                    "distlock.txn.messages.connections is %d, must be at least 1".formatted(connections));
        }
        if (retryInterval.compareTo(Duration.ofSeconds(1)) < 0) {
            throw new IllegalArgumentException(
                    "distlock.txn.messages.retry-interval is %d ms, must be at least 1s. A number without a unit means milliseconds"
                            .formatted(retryInterval.toMillis()));
        }
    }
}
