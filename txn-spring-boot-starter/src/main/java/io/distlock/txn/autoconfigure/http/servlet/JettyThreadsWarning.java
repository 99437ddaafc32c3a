package io.distlock.txn.autoconfigure.http.servlet;

import jakarta.servlet.ServletContext;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.env.Environment;
import org.springframework.web.context.WebApplicationContext;

/** Warns that phase two shares the request limit of an embedded Jetty, unless the application has chosen that limit. Stateless. */
final class JettyThreadsWarning implements ApplicationListener<ApplicationReadyEvent> {

    private static final Log logger = LogFactory.getLog(JettyThreadsWarning.class);
    private static final String LIMIT = "server.jetty.threads.max";

    @Override
    public void onApplicationEvent(ApplicationReadyEvent event) {
        if (!(event.getApplicationContext() instanceof WebApplicationContext context)) {
            return;
        }
        ServletContext server = context.getServletContext();
        Environment environment = context.getEnvironment();
        boolean embedded = environment.containsProperty("local.server.port");
        if (embedded
                && server != null
                && server.getServerInfo().startsWith("jetty")
                && !environment.containsProperty(LIMIT)) {
            logger.warn(
                    ("Phase-two commands and log queries share Jetty's request threads, whose limit can also apply to virtual threads."
                                    + " If all of them wait for the rows of a prepared branch, the command that releases those rows cannot run."
                                    + " Set %s (200 by default) above the highest number of concurrent requests, or use Tomcat.")
                            .formatted(LIMIT));
        }
    }
}
