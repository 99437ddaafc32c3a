package io.distlock.txn.autoconfigure.http.servlet;

import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.spring.settings.ApplicationProblems;
import jakarta.servlet.ServletContext;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.env.Environment;
import org.springframework.web.context.WebApplicationContext;

/** Warns that phase two shares the request limit of an embedded Jetty, unless the application has chosen that limit. Stateless. */
final class JettyThreadsWarning implements ApplicationListener<ApplicationReadyEvent> {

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
            ApplicationProblems.of(context.getAutowireCapableBeanFactory()).report(CallProblem.JETTY_THREADS);
        }
    }
}
