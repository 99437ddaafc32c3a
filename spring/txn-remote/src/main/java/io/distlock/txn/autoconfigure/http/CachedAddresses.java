package io.distlock.txn.autoconfigure.http;

import java.net.URI;
import java.util.List;

/** Addresses from a cache, which can be outdated. Thread-safe. */
public interface CachedAddresses extends TargetAddresses {

    /**
     * Returns the addresses of all registered instances, and updates the cache in the background.
     *
     * @param base as configured
     */
    List<URI> all(URI base);

    /**
     * Reports that an address accepted no connection. May block briefly to update the cache.
     *
     * @param base as configured
     */
    void unreachable(URI base, URI address);

    /**
     * Reports that an instance did not complete a request. The one that can may have registered since the last lookup. Does not block.
     *
     * @param base as configured
     */
    void unfinished(URI base);
}
