package io.distlock.txn.autoconfigure;

import java.util.Set;

/**
 * The services to which transactions propagate. The bean exists only if propagation is enabled.
 *
 * @param self the name of this service, which {@code names} may contain
 */
public record CallableServices(String self, Set<String> names) {}
