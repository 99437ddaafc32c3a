package com.example.probe;

import jakarta.servlet.ServletException;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;

/** Reports the requests that the script causes, including the calls and commands between the services. Thread-safe. */
class RequestValve extends ValveBase implements WebServerFactoryCustomizer<TomcatServletWebServerFactory> {

    private static final ThreadLocal<Boolean> SCRIPT = new ThreadLocal<>();

    private final AtomicInteger running = new AtomicInteger();

    RequestValve() {
        super(true);
    }

    static boolean servesScript() {
        return SCRIPT.get() != null;
    }

    boolean isIdle() {
        return running.get() == 0;
    }

    @Override
    public void customize(TomcatServletWebServerFactory factory) {
        factory.addEngineValves(this);
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        String path = request.getRequestURI();
        if (path.matches("/(actuator|probe)/.*|/txn/branches/log")) { // The last is a periodic probe.
            getNext().invoke(request, response);
            return;
        }
        running.incrementAndGet();
        SCRIPT.set(true);
        try {
            getNext().invoke(request, response);
        } finally {
            Events.add("request", "%s %s %s -> %d %s".formatted(
                    request.getMethod(),
                    path,
                    ours(Collections.list(request.getHeaderNames())),
                    response.getStatus(),
                    ours(response.getHeaderNames())));
            SCRIPT.remove();
            running.decrementAndGet();
        }
    }

    private static List<String> ours(Collection<String> headers) {
        return headers.stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .filter(name -> name.startsWith("distlock"))
                .sorted()
                .toList();
    }
}
