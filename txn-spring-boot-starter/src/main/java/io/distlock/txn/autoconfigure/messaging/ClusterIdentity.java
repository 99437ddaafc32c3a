package io.distlock.txn.autoconfigure.messaging;

import io.distlock.txn.Printable;
import io.distlock.txn.messaging.StoredMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

/**
 * The name that the broker of one sender reports. It is stored with each message, so that the instance that delivers the message notices
 * if it has another broker. Thread-safe.
 */
final class ClusterIdentity {

    private static final Log logger = LogFactory.getLog(ClusterIdentity.class);
    private static final int NAME_LENGTH_MAX = 200;

    private final String kind;
    private final String hint;
    private final Set<List<String>> reported = ConcurrentHashMap.newKeySet();
    private volatile @Nullable String name;

    /** @param hint ends the warning */
    ClusterIdentity(String kind, String hint) {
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
        if (own != null && intended != null && !own.equals(intended) && reported.add(List.of(intended, own))) {
            logger.warn(
                    ("Message %s of template '%s' was stored for %s '%s', but this instance has delivered it to '%s'. Instances with the"
                                    + " same spring.application.name and database deliver each other's messages. Unless you are migrating"
                                    + " the broker, connect them to the same one, or give them different names or databases.%s")
                            .formatted(
                                    Printable.of(message.id(), NAME_LENGTH_MAX),
                                    Printable.of(message.template()),
                                    kind,
                                    Printable.of(intended, NAME_LENGTH_MAX),
                                    Printable.of(own, NAME_LENGTH_MAX),
                                    hint));
        }
    }
}
