package io.distlock.txn.autoconfigure.endpoint;

import java.util.Set;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings of the {@code transactions} endpoint. Immutable.
 *
 * @param showValues When to show the recorded arguments of TCC branches. SanitizingFunction beans apply to the values shown.
 * @param roles Roles that authorize a user to see recorded arguments. When empty, all authenticated users are authorized.
 */
@ConfigurationProperties("management.endpoint.transactions")
record TransactionsEndpointProperties(@DefaultValue("never") Show showValues, @DefaultValue Set<String> roles) {}
