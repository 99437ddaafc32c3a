package io.distlock.txn.autoconfigure.http.servlet;

import io.distlock.txn.autoconfigure.incoming.IncomingBranches;
import jakarta.servlet.ServletContext;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.MappingMatch;
import java.io.IOException;
import org.apache.catalina.Context;
import org.apache.catalina.Globals;
import org.apache.catalina.WebResourceRoot;
import org.apache.catalina.Wrapper;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.mapper.MappingData;
import org.apache.catalina.startup.Tomcat;
import org.apache.catalina.valves.ValveBase;

/**
 * Lets commands and log queries reach the {@link BranchFilter} if no servlet covers their path, where Tomcat would run no filter.
 *
 * <p>It assigns them to an empty servlet that has no mapping. Spring Security 6 interprets {@code requestMatchers(String)} by the mapped
 * servlets, so one more mapping would change the application's rules. Thread-safe.
 */
final class TomcatCommandMapping extends ValveBase {

    private static final String SERVLET = "httpBranchServlet";

    private TomcatCommandMapping() {
        super(true); // otherwise, no request could be asynchronous
    }

    /** Does nothing on other servers, or if there is a default servlet. */
    static void addTo(ServletContext servletContext) {
        if (servletContext.getAttribute(Globals.RESOURCES_ATTR) instanceof WebResourceRoot resources) {
            Context context = resources.getContext();
            if (context.findServletMapping("/") == null && context.findChild(SERVLET) == null) {
                Tomcat.addServlet(context, SERVLET, new EmptyServlet());
                context.getPipeline().addValve(new TomcatCommandMapping());
            }
        }
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        MappingData mapping = request.getMappingData();
        if (mapping.wrapper == null) {
            String path = BranchFilter.pathOf(request);
            if (path.startsWith(IncomingBranches.PATH)) {
                mapping.wrapper = (Wrapper) getContainer().findChild(SERVLET);
                mapping.matchType = MappingMatch.DEFAULT;
                mapping.requestPath.setString(path);
                mapping.wrapperPath.setString(path);
            }
        }
        getNext().invoke(request, response);
    }

    private static final class EmptyServlet extends HttpServlet {
        private static final long serialVersionUID = 1;
    }
}
