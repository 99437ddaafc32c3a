package io.distlock.txn.autoconfigure.http;

import java.net.URI;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * An HTTP request that is about to be sent.
 *
 * @param clientName names the service that the client is declared for, if it has such a name
 */
public record OutgoingRequest(String method, URI uri, Optional<String> clientName) {

    private static final Set<String> SAFE_METHODS = Set.of("GET", "HEAD", "OPTIONS");

    public OutgoingRequest(String method, URI uri) {
        this(method, uri, Optional.empty());
    }

    boolean isSafe() {
        return SAFE_METHODS.contains(method);
    }

    /** Method and path, without the query, which can contain credentials. */
    String description() {
        return method + " " + uri.getRawPath();
    }

    String path() {
        return Objects.requireNonNullElse(uri.getRawPath(), "");
    }

    /** Scheme, host and port, without the parts of the URI that can contain credentials. */
    String origin() {
        String authority = String.valueOf(uri.getRawAuthority());
        return uri.getScheme() + "://" + authority.substring(authority.lastIndexOf('@') + 1);
    }
}
