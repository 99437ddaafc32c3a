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
    private final String hint;
    private final Problems problems;
    private volatile @Nullable String name;

    /** @param hint ends the warning */
    ClusterIdentity(String kind, String hint, Problems problems) {
        this.problems = problems;
        this.kind = kind;
        this.hint = hint;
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

    /** Only warns, because the brokers also differ during a migration. */
    void checkDelivered(StoredMessage message) {
        String own = name;
        String intended = message.fields().get(StoredMessage.CLUSTER);
        if (own != null && intended != null && !own.equals(intended)) {
            problems.report(
                    MessageProblem.OTHER_CLUSTER,
                    new Detail(Printable.of(message.id(), NAME_LENGTH_MAX)),
                    new Detail(Printable.of(message.template())),
                    kind,
                    Printable.of(intended, NAME_LENGTH_MAX),
                    Printable.of(own, NAME_LENGTH_MAX),
                    hint);
        }
    }
}
