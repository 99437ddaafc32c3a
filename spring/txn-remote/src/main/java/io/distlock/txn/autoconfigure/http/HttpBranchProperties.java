package io.distlock.txn.autoconfigure.http;

import io.distlock.spring.UnresolvedPlaceholders;
import io.distlock.spring.settings.SectionNames;
import io.distlock.txn.autoconfigure.DistributedTransactionProperties;
import io.distlock.txn.autoconfigure.ServiceList;
import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;

/**
 * Settings of transactions across services over HTTP. Immutable.
 *
 * @param enabled Whether to propagate and accept transactions over HTTP. Implied by distlock.txn.services.
 * @param service Target name of this service. Defaults to the application name.
 * @param secret Shared secret of at least 32 bytes. Prefix Base64 values with base64:.
 * @param keys Secrets by ID, for rotation without downtime. Replaces the single secret.
 * @param signingKey Id of the secret that signs, if there are several.
 * @param validity Maximum age of a signed message.
 * @param clockSkew Maximum clock skew between services.
 * @param rememberedCalls Maximum number of calls tracked for replay protection. Further calls are rejected until entries expire.
 * @param encryptedNetwork Whether the network encrypts traffic between services, as a service mesh does. Disables the warning about
 *     calls without TLS.
 * @param services Names of the services that take part in transactions; the same list can be used everywhere.
 * @param targets Services that join this service's transactions, by service name.
 * @param server Settings of what is taken in.
 */
@ConfigurationProperties("distlock.txn.http")
public record HttpBranchProperties(
        @DefaultValue("false") boolean enabled,
        @Nullable String service,
        @Nullable String secret,
        @DefaultValue Map<String, String> keys,
        @Nullable String signingKey,
        @DefaultValue("30s") Duration validity,
        @DefaultValue("10s") Duration clockSkew,
        @DefaultValue("100000") int rememberedCalls,
        @DefaultValue("false") boolean encryptedNetwork,
        @DefaultValue List<String> services,
        @DefaultValue Map<String, Target> targets,
        @DefaultValue Server server) {

    public HttpBranchProperties {
        keys = Map.copyOf(SectionNames.withoutCopies(keys));
        services = services.stream()
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList();
        targets = merge(services, SectionNames.withoutCopies(targets));
    }

    /**
     * Returns one target for all spellings of a name. Decisions store the spelling, so the choice is fixed: that of the section with the
     * URL, or else the listed one.
     */
    private static Map<String, Target> merge(List<String> services, Map<String, Target> sections) {
        Map<String, Target> all = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        Map<String, Target> sorted = new TreeMap<>(sections);
        Target defaults = new Binder().bindOrCreate("target", Target.class);
        sorted.forEach((name, target) -> {
            if (StringUtils.hasText(target.url())) {
                all.putIfAbsent(name, target);
            }
        });
        services.forEach(name -> all.putIfAbsent(name, sections.getOrDefault(name, defaults)));
        sorted.forEach(
                (name, target) -> all.merge(name, target, (kept, other) -> kept.equals(defaults) ? other : kept));
        return Map.copyOf(all);
    }

    /** Adds the values of {@code distlock.txn.services} and {@code distlock.txn.secret}, which {@link #keys} overrides, and omits independent services. */
    HttpBranchProperties including(DistributedTransactionProperties common) {
        List<String> listed = common.services();
        if (!listed.isEmpty() && !services.isEmpty() && !lowerCase(listed).equals(lowerCase(services))) {
            throw contradiction("services");
        }
        Set<String> participants = lowerCase(listed.isEmpty() ? services : listed);
        Map<String, Target> participating = new HashMap<>(targets);
        for (String name : lowerCase(common.independentServices())) {
            if (participants.contains(name)) {
                throw new TransactionConfigurationException(
                        "Service '%s' is listed both as a participant and in %s"
                                .formatted(name, ServiceList.INDEPENDENT),
                        "Remove it from one list. To keep single calls to a participant out of the transaction, annotate"
                                + " their methods with @DistributedTransaction(propagation = NOT_SUPPORTED).");
            }
            participating.keySet().removeIf(name::equalsIgnoreCase);
        }
        String shared = keys.isEmpty() && StringUtils.hasText(common.secret()) ? common.secret() : null;
        if (shared != null) {
            UnresolvedPlaceholders.refuse("distlock.txn.secret", shared);
            if (StringUtils.hasText(secret) && !shared.equals(secret)) {
                throw contradiction("secret");
            }
        }
        return new HttpBranchProperties(
                true,
                service,
                shared != null ? shared : secret,
                keys,
                signingKey,
                validity,
                clockSkew,
                rememberedCalls,
                encryptedNetwork,
                listed.isEmpty() ? services : listed,
                participating,
                server);
    }

    private static Set<String> lowerCase(List<String> names) {
        return names.stream().map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
    }

    private static TransactionConfigurationException contradiction(String name) {
        return new TransactionConfigurationException(
                "distlock.txn.%1$s and distlock.txn.http.%1$s have different values".formatted(name),
                "Remove distlock.txn.http.%s.".formatted(name));
    }

    /** Without secrets. */
    @Override
    public String toString() {
        return "HttpBranchProperties[enabled=%s, service=%s, targets=%s]".formatted(enabled, service, targets);
    }

    /**
     * A service that takes part.
     *
     * @param url Address below which requests belong to transactions; http:// and the name by default, as a load balancer may know
     *     it.
     * @param connectTimeout Time to connect. Defaults to the client's own, or else to 2 seconds.
     * @param readTimeout Maximum wait for the response to a call. Defaults to the client's own. The transaction's deadline also applies.
     * @param orderTimeout Time until an order to a branch, such as to commit, has been answered.
     * @param sslBundle Name of the SSL bundle of its connections.
     * @param keyId Id of the secret that signs what is sent to it, if not the one that signs otherwise.
     * @param requireTransaction Whether to reject calls to it, other than GET, HEAD and OPTIONS, that carry no transaction.
     * @param probe Whether to check that it runs distlock before calling it. If false, probes begin only after a call has succeeded without
     *     a vote. Disable it for a gateway that responds to all probes itself.
     */
    public record Target(
            @Nullable String url,
            @Nullable Duration connectTimeout,
            @Nullable Duration readTimeout,
            @DefaultValue("5s") Duration orderTimeout,
            @Nullable String sslBundle,
            @Nullable String keyId,
            @DefaultValue("false") boolean requireTransaction,
            @DefaultValue("true") boolean probe) {}

    /**
     * Settings of what is taken in.
     *
     * @param filterOrder Order of the filter, which comes before Spring Security.
     * @param maxResponseSize Maximum size of a response, which is buffered until the branch votes.
     * @param maxRequestSize Maximum size of a request, which WebFlux buffers before handling.
     * @param threads Maximum number of concurrent WebFlux calls. The later calls of transactions have as many threads again.
     * @param queueSize Maximum number of queued WebFlux calls. Further calls are rejected.
     */
    public record Server(
            @DefaultValue("" + Server.DEFAULT_FILTER_ORDER) int filterOrder,
            @DefaultValue("1MB") DataSize maxResponseSize,
            @DefaultValue("1MB") DataSize maxRequestSize,
            @DefaultValue("32") int threads,
            @DefaultValue("1000") int queueSize) {

        /** Before Spring Security, after what observes requests. */
        public static final int DEFAULT_FILTER_ORDER = -200;
    }
}
