package io.distlock.console;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.gson.annotations.JsonAdapter;
import io.distlock.spring.GsonEndpointSerializer;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;

/**
 * What the script of the page asks for first.
 *
 * @param application name of the application, which may be empty
 * @param endpoints that are exposed, by their ids
 * @param csrf null if the application's security gave none to this request
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonAdapter(GsonEndpointSerializer.class)
record ConsoleSettings(String application, Map<String, Endpoint> endpoints, @Nullable Csrf csrf)
        implements OperationResponseBody {

    /**
     * An endpoint.
     *
     * @param path from the script to it
     * @param canChange whether its access allows more than reading
     */
    record Endpoint(String path, boolean canChange) {}

    /** The header that a change has to carry. */
    record Csrf(String header, String token) {}
}
