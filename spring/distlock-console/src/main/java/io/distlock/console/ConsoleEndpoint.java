package io.distlock.console;

import io.distlock.spring.Build;
import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.util.MimeTypeUtils;

/**
 * Serves a page that shows the other endpoints. It changes nothing itself: whoever opens the page sees, and may do, what those endpoints
 * allow.
 */
@WebEndpoint(id = ConsoleEndpoint.ID)
class ConsoleEndpoint {

    static final String ID = "distlock";

    private static final String SETTINGS = "settings";

    private final ConsoleAddresses addresses;
    private final String application;
    private final FileResponses responses;

    ConsoleEndpoint(ConsoleAddresses addresses, String application, FileResponses responses) {
        this.addresses = addresses;
        this.application = application;
        this.responses = responses;
    }

    /** The page, which finds its files below its own address. */
    @ReadOperation(produces = "text/html")
    WebEndpointResponse<Object> page() {
        String page = ConsoleFile.PAGE.text().replace("{build}", Build.CURRENT.description());
        return responses.create(page.replace("{folder}", addresses.folder()), ConsoleFile.PAGE.type());
    }

    /** A file of the page, or the {@link ConsoleSettings}. */
    @ReadOperation(produces = {"text/javascript", "text/css", "image/svg+xml", "application/json"})
    @RegisterReflectionForBinding(ConsoleSettings.class)
    WebEndpointResponse<?> part(@Selector String name) {
        if (name.equals(SETTINGS)) {
            return new WebEndpointResponse<>(
                    new ConsoleSettings(application, addresses.endpoints(), CsrfTokens.current()),
                    MimeTypeUtils.APPLICATION_JSON);
        }
        return ConsoleFile.part(name)
                .<WebEndpointResponse<?>>map(file -> responses.create(file.text(), file.type()))
                .orElseGet(() -> new WebEndpointResponse<>(WebEndpointResponse.STATUS_NOT_FOUND));
    }

    /**
     * Does nothing. The page asks for it to learn whether the application's security lets changes through, with which token, before it
     * offers any.
     */
    @WriteOperation
    void tryChange() {}
}
