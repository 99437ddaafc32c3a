package io.distlock.messages;

import io.distlock.txn.TransactionId;
import io.distlock.txn.remote.RemoteHeaders;
import io.distlock.txn.remote.ServiceLogServer;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.core.Ordered;

/** Counts the phase-two commands and log queries that a service receives, and can reject them. Thread-safe. */
final class ProtocolRequests implements Filter, Ordered {

    private static final String BRANCHES = "/txn/branches/";

    private final Map<String, Integer> commits = new ConcurrentHashMap<>();
    private final Map<String, Integer> refusedCommits = new ConcurrentHashMap<>();
    private final AtomicInteger logQueries = new AtomicInteger();
    private volatile boolean rejects;

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse servletResponse, FilterChain chain)
            throws IOException, ServletException {
        String path = ((HttpServletRequest) request).getRequestURI();
        HttpServletResponse response = (HttpServletResponse) servletResponse;
        if (rejects && path.startsWith(BRANCHES)) {
            response.setStatus(HttpServletResponse.SC_SERVICE_UNAVAILABLE);
        } else if (path.startsWith(ServiceLogServer.PATH)) {
            chain.doFilter(request, response);
            logQueries.incrementAndGet();
        } else if (path.startsWith(BRANCHES) && path.endsWith("/commit")) {
            String transaction = path.substring(BRANCHES.length(), path.indexOf('/', BRANCHES.length()));
            commits.merge(transaction, 1, Integer::sum);
            chain.doFilter(request, response);
            if (!String.valueOf(response.getHeader(RemoteHeaders.OUTCOME)).contains("o=committed")) {
                refusedCommits.merge(transaction, 1, Integer::sum);
            }
        } else {
            chain.doFilter(request, response);
        }
    }

    /** How many COMMIT commands have arrived. */
    int commits(TransactionId transaction) {
        return commits.getOrDefault(transaction.toString(), 0);
    }

    /** How many of them the service has answered without an acknowledgement. */
    int refusedCommits(TransactionId transaction) {
        return refusedCommits.getOrDefault(transaction.toString(), 0);
    }

    /** How many log queries the service has answered, in any way. */
    int logQueries() {
        return logQueries.get();
    }

    void reject(boolean rejects) {
        this.rejects = rejects;
    }
}
