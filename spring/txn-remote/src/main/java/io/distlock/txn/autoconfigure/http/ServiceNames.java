package io.distlock.txn.autoconfigure.http;

import io.distlock.spring.settings.NearestName;
import java.net.URI;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Recognizes independent services by the names under which clients address them. Thread-safe. */
final class ServiceNames {

    private final Set<String> independent = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    private final HttpTargets independentUrls;
    private final Map<String, String> groupUrls = new HashMap<>();
    private final TargetInstances instances;

    /** @param sections all of {@code distlock.txn.http.targets} */
    ServiceNames(
            List<String> independent,
            Map<String, HttpBranchProperties.Target> sections,
            TargetInstances instances,
            Environment environment) {
        this.independent.addAll(independent);
        this.independentUrls = new HttpTargets(sections.entrySet().stream()
                .filter(section -> this.independent.contains(section.getKey()))
                .map(section -> HttpTarget.of(section.getKey(), section.getValue()))
                .toList());
        this.instances = instances;
        Binder.get(environment)
                .bind("spring.http.serviceclient", Bindable.mapOf(String.class, String.class))
                .orElseGet(Map::of)
                .forEach((key, url) -> {
                    if (NearestName.uniform(key).endsWith(".baseurl")) {
                        groupUrls.put(key.substring(0, key.lastIndexOf('.')), url.endsWith("/") ? url : url + "/");
                    }
                });
    }

    /** @param channel a service name, or an address such as {@code dns:///ids:9090} */
    boolean isIndependent(String channel) {
        String host = channel.substring(channel.lastIndexOf('/') + 1);
        return ofHost(host).anyMatch(independent::contains);
    }

    /** Whether a request that belongs to no participant goes to an independent service. */
    boolean isIndependent(OutgoingRequest request) {
        URI uri = request.uri();
        return !independent.isEmpty()
                && (ofClientAndHost(request).anyMatch(independent::contains)
                        || isOfIndependentGroup(request)
                        || independentUrls.of(uri).isPresent());
    }

    /** Whether the registry lists an independent service at this address. */
    boolean isIndependentInstance(URI uri) {
        return independent.stream()
                .flatMap(service -> instances.of(service).stream())
                .anyMatch(instance -> HttpTarget.isSameServer(uri, instance));
    }

    /** Whether a request below the URL of a participant, such as a gateway's, is for an independent service instead. */
    boolean overrides(HttpTarget participant, OutgoingRequest request) {
        return request.clientName().filter(independent::contains).isPresent()
                || independentUrls
                        .of(request.uri())
                        .filter(own -> !own.covers(participant.base()))
                        .isPresent();
    }

    /** The names of the request's Feign client, HTTP service group and host. */
    Stream<String> of(OutgoingRequest request) {
        return Stream.concat(ofClientAndHost(request), groupsOf(request).stream());
    }

    /** A request does not reveal its group, and several groups can have the URL of one gateway. */
    private boolean isOfIndependentGroup(OutgoingRequest request) {
        List<String> groups = groupsOf(request);
        return request.clientName().isEmpty() && !groups.isEmpty() && independent.containsAll(groups);
    }

    /** Returns the groups with the longest base URL that covers the request. */
    private List<String> groupsOf(OutgoingRequest request) {
        String url = request.origin() + request.uri().getRawPath() + "/";
        String longest = groupUrls.values().stream()
                .filter(url::startsWith)
                .max(Comparator.comparingInt(String::length))
                .orElse("");
        return groupUrls.entrySet().stream()
                .filter(group -> group.getValue().equals(longest))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static Stream<String> ofClientAndHost(OutgoingRequest request) {
        return Stream.concat(
                request.clientName().stream(),
                ofHost(String.valueOf(request.uri().getRawAuthority())));
    }

    /** The first label of a Kubernetes host is its service. That of another host may belong to a third party. */
    private static Stream<String> ofHost(String authority) {
        String host = authority.substring(authority.lastIndexOf('@') + 1).replaceFirst(":\\d+$", "");
        return (host + ".").contains(".svc.") ? Stream.of(host, host.substring(0, host.indexOf('.'))) : Stream.of(host);
    }
}
