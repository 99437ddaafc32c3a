package io.distlock.txn.autoconfigure.http;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.CallProblem;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Warns once for each other service that transactions reach over the network without TLS: at startup if its address is configured, and
 * otherwise when a discovered instance or a gRPC channel first responds. Thread-safe.
 */
public final class PlainTextWarning {

    private static final Pattern LOOPBACK =
            Pattern.compile("localhost|127(\\.\\d{1,3}){3}|\\[?(::|(0:){7})1]?", Pattern.CASE_INSENSITIVE);

    private final Problems problems;
    private final String self;
    private final boolean encryptedNetwork;
    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    PlainTextWarning(String self, boolean encryptedNetwork, Problems problems) {
        this.problems = problems;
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
            report(List.of(service), names -> problems.warn(CallProblem.PLAIN_TEXT, names));
        }
    }

    /** Checks targets whose configured address is the one in use. */
    void configured(List<HttpTarget> targets) {
        report(
                targets.stream()
                        .filter(HttpTarget::isOpenToTheNetwork)
                        .map(HttpTarget::name)
                        .toList(),
                names -> problems.reportAtStartup(CallProblem.PLAIN_TEXT, names));
    }

    private void report(List<String> services, Consumer<List<String>> reporter) {
        List<String> first = services.stream()
                .filter(reported::add)
                .filter(service -> !service.equals(self))
                .toList();
        if (!first.isEmpty() && !encryptedNetwork) {
            reporter.accept(first);
        }
    }
}
