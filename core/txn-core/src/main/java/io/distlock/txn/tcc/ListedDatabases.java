package io.distlock.txn.tcc;

import io.distlock.txn.Printable;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Warns about a try in a database that {@link DatabaseRouting#all} does not list. It never rejects the try, even in strict mode, because
 * the key can be an alias of a listed database. Thread-safe.
 */
final class ListedDatabases {

    /** Keys can come from requests, so their number is not bounded by the configuration. */
    static final int REPORTED_MAX = 1000;

    private final String participant;
    private final DatabaseRouting routing;
    private final Consumer<String> log;

    // Both sets accept null, which many routing data sources use as the key of their default target.
    private final Set<String> reported = Collections.synchronizedSet(new HashSet<>());
    private volatile Set<String> listed = new HashSet<>(); // replaced, never modified

    ListedDatabases(String participant, DatabaseRouting routing, Consumer<String> log) {
        this.participant = participant;
        this.routing = routing;
        this.log = log;
    }

    DatabaseRouting routing() {
        return routing;
    }

    /** Reads all keys and remembers them. Recovery calls this in every pass, so a key that was removed is noticed too. */
    Collection<String> refresh() {
        Collection<String> keys = routing.all();
        listed = new HashSet<>(keys);
        return keys;
    }

    /** Returns the key of this thread's database. Reads all keys only if it is neither remembered nor reported. */
    String current() {
        String key = routing.current();
        if (!listed.contains(key) && !reported.contains(key) && reported.size() < REPORTED_MAX) {
            check(key);
        }
        return key;
    }

    private void check(String key) {
        try {
            if (!new HashSet<>(refresh()).contains(key)) {
                warn(key, "does not list it");
            }
        } catch (RuntimeException e) {
            warn(key, "failed with " + Printable.of(e));
        }
    }

    private void warn(String key, String problem) {
        if (reported.add(key)) {
            log.accept(
                    ("A try of %s works in database '%s', but DatabaseRouting.all() %s. Phase two and recovery search only the listed"
                                    + " databases, so a rollback can skip the cancel and a commit can stay pending. Add the key to all() on every"
                                    + " instance before its first try. If it is an alias, return the listed key from current()")
                            .formatted(participant, Printable.of(String.valueOf(key)), problem));
        }
    }
}
