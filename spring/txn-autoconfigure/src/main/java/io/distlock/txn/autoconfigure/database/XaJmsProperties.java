package io.distlock.txn.autoconfigure.database;

import org.springframework.boot.context.properties.bind.DefaultValue;

// Not nested in XaProperties: the Javadoc tool of JDK 17 crashes on a link to an undocumented record that has nested
// types.
/**
 * Settings of the pool of JMS connections.
 *
 * @param maxConnections How many connections to the broker are opened.
 * @param maxSessionsPerConnection Maximum number of sessions per connection. Each transaction needs one.
 */
public record XaJmsProperties(
        @DefaultValue("1") int maxConnections, @DefaultValue("500") int maxSessionsPerConnection) {}
