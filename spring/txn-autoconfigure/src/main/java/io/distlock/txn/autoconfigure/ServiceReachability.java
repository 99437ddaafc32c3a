package io.distlock.txn.autoconfigure;

import java.util.Optional;
import java.util.Set;

/** The results of the background probes of other services' logs. Implementations are thread-safe. */
public interface ServiceReachability {

    /** Returns the names of the probed services, which do not change. */
    Set<String> services();

    /** Returns whether the latest probe succeeded; empty until the first one has ended. */
    Optional<Boolean> isReachable(String service);
}
