package io.distlock.txn.autoconfigure.http;

import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A service that takes part in transactions, and where it is. Immutable.
 *
 * @param name by which it knows itself
 * @param base without a slash at the end, query or user
 * @param configuredConnectTimeout null if the property is not set
 * @param readTimeout null if only the client and the transaction's deadline limit a call
 * @param sslBundle of its connections
 * @param probesFirst whether it is probed before a call has succeeded without a vote
 */
public record HttpTarget(
        String name,
        URI base,
        @Nullable Duration configuredConnectTimeout,
        @Nullable Duration readTimeout,
        Duration orderTimeout,
        Optional<String> sslBundle,
        boolean requiresTransaction,
        boolean probesFirst) {

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,48}");
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    private static final int PORT_MAX = 65_535;
    private static final String PROPERTY = "distlock.txn.http.targets.";

    static HttpTarget of(String name, HttpBranchProperties.Target settings) {
        if (!NAME.matcher(name).matches()) {
            throw wrong(
                    "%s%s is not a valid service name".formatted(PROPERTY, name),
                    "Use 1 to 48 letters, digits, dots, hyphens and underscores, as in distlock.txn.http.service of that service.");
        }
        String url = settings.url() == null || settings.url().isBlank() ? "http://" + name : settings.url();
        requirePositive(name, "connect-timeout", settings.connectTimeout());
        requirePositive(name, "read-timeout", settings.readTimeout());
        requirePositive(name, "order-timeout", settings.orderTimeout());
        return new HttpTarget(
                name,
                base(name, url),
                settings.connectTimeout(),
                settings.readTimeout(),
                settings.orderTimeout(),
                Optional.ofNullable(settings.sslBundle()).filter(bundle -> !bundle.isBlank()),
                settings.requireTransaction(),
                settings.probe());
    }

    /** Applies where the client has no connect timeout of its own. */
    public Duration connectTimeout() {
        return configuredConnectTimeout != null ? configuredConnectTimeout : CONNECT_TIMEOUT;
    }

    /** Whether no URL is configured, so that the service is addressed by its name. */
    boolean isAddressedByName() {
        return base.toString().equalsIgnoreCase("http://" + name);
    }

    /** Whether calls leave this host without TLS. */
    boolean isOpenToTheNetwork() {
        return base.getScheme().equalsIgnoreCase("http") && !PlainTextWarning.isLoopback(base.getHost());
    }

    /** Whether a request to the address is one to this service: scheme, host and port are the same, and the path is at or below. */
    boolean covers(URI uri) {
        return uri.getHost() != null
                && uri.getHost().equalsIgnoreCase(base.getHost())
                && base.getScheme().equalsIgnoreCase(uri.getScheme())
                && port(uri) == port(base)
                && coversPath(uri.getRawPath() == null ? "" : uri.getRawPath());
    }

    /** Whether a request goes to an instance that the registry lists for this service. A URL with a port identifies one server instead. */
    boolean coversInstance(URI uri, TargetInstances instances) {
        return base.getPort() < 0
                && uri.getHost() != null
                && ("https".equalsIgnoreCase(uri.getScheme())
                        || base.getScheme().equalsIgnoreCase(uri.getScheme()))
                && coversPath(uri.getRawPath() == null ? "" : uri.getRawPath())
                && instances.of(base.getHost()).stream().anyMatch(instance -> isSameServer(uri, instance));
    }

    static boolean isSameServer(URI one, URI other) {
        return one.getHost() != null && one.getHost().equalsIgnoreCase(other.getHost()) && port(one) == port(other);
    }

    private boolean coversPath(String path) {
        String mine = base.getRawPath();
        if (mine.isEmpty()) {
            return true;
        }
        // a path that climbs may leave what is below the base
        String lower = path.toLowerCase(Locale.ROOT);
        return (path.equals(mine) || path.startsWith(mine + "/")) && !lower.contains("..") && !lower.contains("%2e");
    }

    private static URI base(String name, String url) {
        URI uri;
        try {
            uri = new URI(withoutSlashAtEnd(url));
        } catch (URISyntaxException e) {
            throw wrongUrl(name, e.getReason());
        }
        if (!"http".equalsIgnoreCase(uri.getScheme()) && !"https".equalsIgnoreCase(uri.getScheme())) {
            throw wrongUrl(name, "it begins with neither http:// nor https://");
        }
        if (uri.getHost() == null) {
            throw wrongUrl(name, "it has no host, or one with other characters than letters, digits, dots and hyphens");
        }
        if (uri.getPort() == 0 || uri.getPort() > PORT_MAX) {
            throw wrongUrl(name, "its port must be 1 to " + PORT_MAX);
        }
        if (uri.getRawUserInfo() != null || uri.getRawQuery() != null || uri.getRawFragment() != null) {
            throw wrongUrl(name, "it has a user, a query or a fragment");
        }
        return uri;
    }

    private static String withoutSlashAtEnd(String url) {
        int end = url.length();
        while (end > 0 && url.charAt(end - 1) == '/') {
            end--;
        }
        return url.substring(0, end);
    }

    private static int port(URI uri) {
        if (uri.getPort() >= 0) {
            return uri.getPort();
        }
        return "https".equalsIgnoreCase(uri.getScheme()) ? 443 : 80;
    }

    private static void requirePositive(String name, String setting, @Nullable Duration value) {
        if (value != null && value.toMillis() < 1) {
            throw wrong(
                    "%s%s.%s is %s, must be at least 1 ms".formatted(PROPERTY, name, setting, value),
                    "Set it to a time such as 2s.");
        }
    }

    private static TransactionConfigurationException wrongUrl(String name, String problem) {
        return wrong(
                "%s%s.url is not the address of a service: %s".formatted(PROPERTY, name, problem),
                "Set it to an address such as http://stock.example:8080.");
    }

    private static TransactionConfigurationException wrong(String message, String action) {
        return new TransactionConfigurationException(message, action);
    }
}
