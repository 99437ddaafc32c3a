package io.distlock.txn.autoconfigure.messaging;

import io.distlock.diagnostics.Detail;
import io.distlock.diagnostics.Printable;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.MessageProblem;
import io.distlock.txn.messaging.StoredMessage;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The name that the broker of one sender reports. It is stored with each message, so that the instance that delivers the message notices
 * if it has another broker. Thread-safe.
 */
final class ClusterIdentity {

    private static final int NAME_LENGTH_MAX = 200;

    private final String kind;
    private final Problems problems;
    private volatile @Nullable String name;

    ClusterIdentity(String kind, Problems problems) {
        this.problems = problems;
        this.kind = kind;
    }

    void set(@Nullable String reportedName) {
        name = reportedName;
    }

    /** Leaves the fields as they are until the broker has responded. */
    Map<String, String> addTo(Map<String, String> fields) {
        String own = name;
        if (own == null) {
            return fields;
        }
        Map<String, String> extended = new HashMap<>(fields);
        extended.put(StoredMessage.CLUSTER, own);
        return extended;
    }

    /** Reports a message that was stored for another broker, before it is sent. Throws if that is rejected. */
    void check(StoredMessage message, MessageProblem problem) {
        String own = name;
        String intended = message.fields().get(StoredMessage.CLUSTER);
        if (own != null && intended != null && !own.equals(intended)) {
            problems.report(
                    problem,
                    new Detail(Printable.of(message.id(), NAME_LENGTH_MAX)),
                    new Detail(Printable.of(message.template())),
                    kind,
                    Printable.of(intended, NAME_LENGTH_MAX),
                    Printable.of(own, NAME_LENGTH_MAX));
        }
    }
}
