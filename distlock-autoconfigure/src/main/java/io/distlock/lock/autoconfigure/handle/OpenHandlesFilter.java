package io.distlock.lock.autoconfigure.handle;

import io.distlock.lock.interceptor.call.OpenHandles;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.core.Ordered;
import org.springframework.web.filter.OncePerRequestFilter;

/** Makes each dispatch of a request a {@linkplain OpenHandles#beginTask task}, including the application's filters. Thread-safe. */
final class OpenHandlesFilter extends OncePerRequestFilter implements Ordered {

    private final OpenHandles handles;

    OpenHandlesFilter(OpenHandles handles) {
        this.handles = handles;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    protected boolean shouldNotFilterAsyncDispatch() {
        return false;
    }

    @Override
    protected boolean shouldNotFilterErrorDispatch() {
        return false;
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        Runnable end = handles.beginTask();
        try {
            chain.doFilter(request, response);
        } finally {
            end.run();
        }
    }
}
