package io.distlock.txn.autoconfigure.endpoint;

import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.actuate.audit.AuditEvent;
import org.springframework.boot.actuate.audit.listener.AuditApplicationEvent;
import org.springframework.context.ApplicationEventPublisher;

/** Writes forced resolutions to the log and publishes them as audit events, of type {@code DISTLOCK_FORCED_RESOLUTION}. */
record ForcedResolutionAudit(ApplicationEventPublisher publisher) {

    static final String TYPE = "DISTLOCK_FORCED_RESOLUTION";

    private static final Logger log = LoggerFactory.getLogger(ForcedResolutionAudit.class);

    @SuppressWarnings("NullAway") // JDK 17 and 25 read different null annotations for the data of an audit event
    void record(String user, ForcedResolution resolution) {
        Map<String, Object> data = new LinkedHashMap<>(Map.of(
                "id",
                resolution.id(),
                "outcome",
                resolution.outcome(),
                "reason",
                resolution.reason(),
                "result",
                resolution.result()));
        String subject = resolution.id();
        if (resolution.branch() != null && resolution.participant() != null) {
            data.put("branch", resolution.branch());
            data.put("participant", resolution.participant());
            subject += " (branch %s of %s)".formatted(resolution.branch(), resolution.participant());
        }
        log.warn(
                "Forced resolution of transaction {} to {} by {}: {}; reason: {}",
                subject,
                resolution.outcome(),
                printable(user),
                resolution.result(),
                printable(resolution.reason()));
        publisher.publishEvent(new AuditApplicationEvent(new AuditEvent(user, TYPE, data)));
    }

    private static String printable(String text) {
        return text.replaceAll("\\p{C}", "?");
    }
}
