package io.distlock.txn.autoconfigure.http.servlet;

import io.distlock.txn.remote.RemoteHeaders;
import jakarta.servlet.ServletContext;
import jakarta.servlet.ServletException;
import java.io.IOException;
import java.util.stream.Stream;
import org.apache.catalina.Globals;
import org.apache.catalina.Pipeline;
import org.apache.catalina.WebResourceRoot;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;

/**
 * Lets the {@link BranchFilter} respond after a forward. Tomcat 11 then suspends the response beneath all wrappers, which would discard the
 * vote and the buffered body. Thread-safe.
 */
final class TomcatForwards extends ValveBase {

    private TomcatForwards() {
        super(true); // otherwise, no request could be asynchronous
    }

    /** Replaces the valve that a reloaded WAR has left, which would retain its class loader. Does nothing on other servers. */
    static void addTo(ServletContext servletContext) {
        if (servletContext.getAttribute(Globals.RESOURCES_ATTR) instanceof WebResourceRoot resources) {
            Pipeline pipeline = resources.getContext().getPipeline();
            Stream.of(pipeline.getValves())
                    .filter(valve -> valve.getClass().getName().equals(TomcatForwards.class.getName()))
                    .forEach(pipeline::removeValve);
            pipeline.addValve(new TomcatForwards());
        }
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        if (request.getHeader(RemoteHeaders.CONTEXT) != null) {
            request.setAttribute(BranchFilter.RESUME_RESPONSE, (Runnable) () -> response.setSuspended(false));
        }
        getNext().invoke(request, response);
    }
}
