package io.distlock.consensus.autoconfigure.endpoint;

import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.actuate.audit.listener.AuditApplicationEvent;
import org.springframework.context.ApplicationEventPublisher;

/** Writes changes of the group to the log and publishes them as audit events, of type {@code DISTLOCK_CONSENSUS_CHANGE}. */
record GroupChangeAudit(ApplicationEventPublisher publisher) {

    static final String TYPE = "DISTLOCK_CONSENSUS_CHANGE";

    private static final Logger log = LoggerFactory.getLogger(GroupChangeAudit.class);

    @SuppressWarnings("NullAway") // JDK 17 and 25 read different null annotations for the data of an audit event
    void record(String user, String group, GroupChange change) {
        log.warn(
                "Consensus group '{}': {} {} by {}: {}; reason: {}",
                group,
                change.action(),
                change.node() == null ? "" : printable(change.node()),
                printable(user),
                change.outcome(),
                printable(change.reason()));
        Map<String, Object> data = new HashMap<>(Map.of(
                "group", group, "action", change.action(), "reason", change.reason(), "outcome", change.outcome()));
        if (change.node() != null) {
            data.put("node", change.node());
        }
        publisher.publishEvent(new AuditApplicationEvent(user, TYPE, data));
    }

    private static String printable(String text) {
        return text.replaceAll("\\p{C}", "?");
    }
}
