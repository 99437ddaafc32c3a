package io.distlock.txn.tcc;

import io.distlock.diagnostics.Detail;
import io.distlock.diagnostics.Printable;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.TccProblem;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;

/**
 * Rejects a try in a database that {@link DatabaseRouting#all} does not list. Thread-safe.
 */
final class ListedDatabases {

    /** Keys can come from requests, so their number is not bounded by the configuration. */
    static final int REPORTED_MAX = 1000;

    private final String participant;
    private final DatabaseRouting routing;
    private final Problems problems;

    // Both sets accept null, which many routing data sources use as the key of their default target.
    private final Set<String> reported = Collections.synchronizedSet(new HashSet<>());
    private volatile Set<String> listed = new HashSet<>(); // replaced, never modified

    ListedDatabases(String participant, DatabaseRouting routing, Problems problems) {
        this.participant = participant;
        this.routing = routing;
        this.problems = problems;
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

    /** Whether the keys had this one when they were last read. */
    boolean isListed(String key) {
        return listed.contains(key);
    }

    private void check(String key) {
        String finding;
        try {
            if (new HashSet<>(refresh()).contains(key)) {
                return;
            }
            finding = "does not list it";
        } catch (RuntimeException e) {
            finding = "failed with " + Printable.of(e);
        }
        problems.report(
                TccProblem.UNLISTED_DATABASE, participant, Printable.of(String.valueOf(key)), new Detail(finding));
        reported.add(key);
    }
}
