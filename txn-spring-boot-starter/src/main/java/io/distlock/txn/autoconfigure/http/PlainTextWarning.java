package io.distlock.txn.autoconfigure.http;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once for each other service that transactions reach over the network without TLS: at startup if its address is configured, and
 * otherwise when a discovered instance or a gRPC channel first responds. Thread-safe.
 */
public final class PlainTextWarning {

    private static final Logger log = LoggerFactory.getLogger(PlainTextWarning.class);

    private static final Pattern LOOPBACK =
            Pattern.compile("localhost|127(\\.\\d{1,3}){3}|\\[?(::|(0:){7})1]?", Pattern.CASE_INSENSITIVE);

    private final String self;
    private final boolean encryptedNetwork;
    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    PlainTextWarning(String self, boolean encryptedNetwork) {
        this.self = self;
        this.encryptedNetwork = encryptedNetwork;
    }

    /** Does not resolve names. */
    static boolean isLoopback(String host) {
        return LOOPBACK.matcher(host).matches();
    }

    /** Reports that a service has responded from a host without TLS. */
    public void responded(String service, String host) {
        if (!reported.contains(service) && !isLoopback(host)) {
            report(List.of(service));
        }
    }

    /** Checks targets whose configured address is the one in use. */
    void configured(List<HttpTarget> targets) {
        report(targets.stream()
                .filter(HttpTarget::isOpenToTheNetwork)
                .map(HttpTarget::name)
                .toList());
    }

    private void report(List<String> services) {
        List<String> first = services.stream()
                .filter(reported::add)
                .filter(service -> !service.equals(self))
                .toList();
        if (!first.isEmpty() && !encryptedNetwork) {
            log.warn(
                    "Transactions go to {} without TLS, so calls can be modified in transit. Enable TLS for their URLs, registered"
                            + " instances or gRPC channels, or set distlock.txn.http.encrypted-network=true if the network encrypts traffic",
                    first);
        }
    }
}
