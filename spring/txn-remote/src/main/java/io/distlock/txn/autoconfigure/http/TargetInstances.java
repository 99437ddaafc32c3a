package io.distlock.txn.autoconfigure.http;

import java.net.URI;
import java.util.List;

/** The addresses at which a service registry lists a service. Thread-safe. */
@FunctionalInterface
public interface TargetInstances {

    TargetInstances NONE = service -> List.of();

    /** Returns scheme, host and port of each known instance. Blocks only briefly after startup, and does not fail when the registry does. */
    List<URI> of(String service);
}
