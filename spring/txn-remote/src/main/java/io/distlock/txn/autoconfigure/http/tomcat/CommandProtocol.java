package io.distlock.txn.autoconfigure.http.tomcat;

import io.distlock.txn.autoconfigure.incoming.IncomingBranches;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import org.apache.catalina.connector.Connector;
import org.apache.coyote.http11.Http11NioProtocol;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.util.UriUtils;

/** Tomcat's default protocol with a {@link CommandEndpoint}. Public because Tomcat creates it by name. */
public final class CommandProtocol extends Http11NioProtocol {

    public CommandProtocol() {
        super(new CommandEndpoint());
    }

    /** Returns the name of the protocol to use in place of the configured one. */
    public static String replacing(String configured) {
        return configured.equals(Http11NioProtocol.class.getName()) ? CommandProtocol.class.getName() : configured;
    }

    /**
     * Reserves threads for later calls, and for the commands below a context path, if the connector has this protocol.
     *
     * @param branches asked at the first request, because the server is configured before other beans exist
     */
    public static void reserveThreads(Connector connector, String contextPath, Supplier<IncomingBranches> branches) {
        if (connector.getProtocolHandler() instanceof CommandProtocol protocol) {
            SingletonSupplier<IncomingBranches> resolved = SingletonSupplier.of(branches);
            ((CommandEndpoint) protocol.getEndpoint())
                    .reserveThreadsFor(
                            UriUtils.encodePath(contextPath + IncomingBranches.PATH, StandardCharsets.UTF_8),
                            contexts -> !contexts.isEmpty() && resolved.obtain().isLaterCall(contexts));
        }
    }
}
