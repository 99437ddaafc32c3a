package io.distlock.annotations;

import java.util.Map;

/** How the database of a service joins transactions. */
enum Mode {
    JOINED,
    JTA,
    /** Joined connections without {@code distlock.txn.services}, which never prepare. */
    UNLISTED;

    private static final String SECRET = "a-secret-for-tests-of-32-bytes-or-more";

    Map<String, Object> properties(String services) {
        return this == JOINED
                ? Map.of("distlock.txn.services", services, "distlock.txn.secret", SECRET)
                : Map.of(
                        "distlock.txn.log.scope",
                        "service",
                        "distlock.txn.xa.enabled",
                        this == JTA,
                        "distlock.txn.http.enabled",
                        true,
                        "distlock.txn.http.services",
                        services,
                        "distlock.txn.http.secret",
                        SECRET);
    }
}
