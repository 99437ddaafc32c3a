package io.distlock.lock.interceptor.session;

import java.util.Optional;
import java.util.function.Predicate;

/** The session cache of one data library. Thread-safe. */
interface SessionCache {

    /**
     * Starts to watch the data that a session has cached so far.
     *
     * @param resource any resource that Spring has bound to the thread
     * @param relevant selects cached data by its identifier or query parameters, which are separated by colons
     * @return empty if the resource is no session of this library, or has nothing cached
     */
    Optional<Watch> watch(Object resource, Predicate<String> relevant);

    /** Covers one locked call. Confined to the thread of that call. */
    @FunctionalInterface
    interface Watch {

        /** Stops watching, and describes a stale update and its remedies, if there was one. */
        Optional<String> end();
    }
}
