package io.distlock.console;

import io.distlock.console.ConsoleSettings.Endpoint;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.web.ExposableWebEndpoint;
import org.springframework.boot.actuate.endpoint.web.WebEndpointHttpMethod;
import org.springframework.boot.actuate.endpoint.web.WebEndpointsSupplier;

/**
 * Where this endpoint and the others are, seen from the files of the page: relative, so that they hold behind a context path, a management
 * port and a proxy that changes paths. Thread-safe.
 */
final class ConsoleAddresses {

    private static final List<String> SHOWN = List.of("locks", "transactions", "consensus");

    private final Supplier<WebEndpointsSupplier> endpoints;

    ConsoleAddresses(Supplier<WebEndpointsSupplier> endpoints) {
        this.endpoints = endpoints;
    }

    /** Last part of the path of this endpoint, below which its files are. */
    String folder() {
        String path = path();
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** The endpoints that are exposed, by their ids. */
    Map<String, Endpoint> endpoints() {
        String up = "../".repeat(path().split("/").length);
        Map<String, Endpoint> found = new LinkedHashMap<>();
        SHOWN.forEach(id -> exposed(id)
                .ifPresent(endpoint -> found.put(id, new Endpoint(up + endpoint.getRootPath(), canChange(endpoint)))));
        return found;
    }

    private String path() {
        return exposed(ConsoleEndpoint.ID)
                .map(ExposableWebEndpoint::getRootPath)
                .orElse(ConsoleEndpoint.ID);
    }

    private Optional<ExposableWebEndpoint> exposed(String id) {
        return endpoints.get().getEndpoints().stream()
                .filter(endpoint -> endpoint.getEndpointId().equals(EndpointId.of(id)))
                .findFirst();
    }

    /** An endpoint that may only be read has lost its other operations. */
    private static boolean canChange(ExposableWebEndpoint endpoint) {
        return endpoint.getOperations().stream()
                .anyMatch(operation -> operation.getRequestPredicate().getHttpMethod() != WebEndpointHttpMethod.GET);
    }
}
