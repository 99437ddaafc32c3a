package io.distlock.txn.autoconfigure.http;

import java.net.URI;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The configured services that take part in transactions of this one. No other service receives a transaction. Immutable. */
public final class HttpTargets {

    private static final Pattern SERVICE_NAME = Pattern.compile("(?!localhost$)[\\w-]+");

    private final List<HttpTarget> targets;

    HttpTargets(Collection<HttpTarget> targets) {
        // the most exact address first
        this.targets = targets.stream()
                .sorted(Comparator.comparingInt((HttpTarget target) ->
                                -target.base().getRawPath().length())
                        .thenComparing(HttpTarget::name))
                .toList();
    }

    /** The service that a request is for. */
    Optional<HttpTarget> of(URI uri) {
        return targets.stream().filter(target -> target.covers(uri)).findFirst();
    }

    /** The service that has a registered instance at the address of a request. */
    Optional<HttpTarget> ofInstance(URI uri, TargetInstances instances) {
        return targets.stream()
                .filter(target -> target.coversInstance(uri, instances))
                .findFirst();
    }

    /** Discovery services ignore the case of names. */
    Optional<HttpTarget> find(String name) {
        return targets.stream()
                .filter(target -> target.name().equalsIgnoreCase(name))
                .findFirst();
    }

    /** The target of a load-balanced request whose URL is configured separately. A URL on the same host keeps its restrictions. */
    Optional<HttpTarget> ofLoadBalanced(URI uri) {
        return serviceName(uri)
                .flatMap(this::find)
                .filter(target -> target.isAddressedByName()
                        || "lb".equals(uri.getScheme())
                        || !target.name().equalsIgnoreCase(target.base().getHost()));
    }

    /** The host of a URI such as {@code http://stock/items}, which a load balancer resolves: a single label and no port. */
    static Optional<String> serviceName(URI uri) {
        return Optional.ofNullable(uri.getRawAuthority())
                .filter(host -> SERVICE_NAME.matcher(host).matches());
    }

    HttpTarget named(String name) {
        return targets.stream()
                .filter(target -> target.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("No target '%s'".formatted(name)));
    }

    List<HttpTarget> all() {
        return targets;
    }
}
