package io.distlock.txn.remote;

import io.distlock.digest.Sha256;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The id of a service's own log is eight hexadecimal digits from the service name, and eight random ones. The first half tells a participant
 * whom to ask; the second distinguishes the log from another one under the same name. Stateless.
 */
public final class ServiceLogIds {

    private static final int PREFIX_BYTES = 4;

    private ServiceLogIds() {}

    /** The start of the name's SHA-256 digest. Part of the stored format. */
    public static String prefixOf(String service) {
        return HexFormat.of().formatHex(Sha256.of(service), 0, PREFIX_BYTES);
    }

    /**
     * Indexes services by prefix.
     *
     * @throws IllegalArgumentException if two have the same one
     */
    public static Map<String, String> byPrefix(Set<String> services) {
        return services.stream()
                .collect(Collectors.toUnmodifiableMap(ServiceLogIds::prefixOf, service -> service, (one, other) -> {
                    throw new IllegalArgumentException(
                            "The names of services '%s' and '%s' have the same hash, so their logs cannot be distinguished"
                                    .formatted(one, other));
                }));
    }

    static String prefixIn(String log) {
        return log.substring(0, 2 * PREFIX_BYTES);
    }
}
