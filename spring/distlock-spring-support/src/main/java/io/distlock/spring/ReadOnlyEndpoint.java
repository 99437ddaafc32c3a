package io.distlock.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.EndpointAccessResolver;
import org.springframework.boot.actuate.endpoint.EndpointId;

/**
 * Lets the answers of an Actuator endpoint say that it only reads. Spring Boot takes its other operations away, so that a change is refused
 * with status 405 and not a word.
 */
public final class ReadOnlyEndpoint {

    private ReadOnlyEndpoint() {}

    /**
     * What changes need, null where they are allowed.
     *
     * @param method of HTTP that changes something
     */
    public static @Nullable String hint(String endpoint, String method, ObjectProvider<EndpointAccessResolver> access) {
        EndpointAccessResolver resolver = access.getIfAvailable();
        boolean canChange = resolver != null
                && resolver.accessFor(EndpointId.of(endpoint), Access.READ_ONLY) == Access.UNRESTRICTED;
        return canChange ? null : "%s needs management.endpoint.%s.access=unrestricted".formatted(method, endpoint);
    }
}
