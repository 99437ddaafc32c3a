package io.distlock.txn.autoconfigure.http.client;

import java.lang.reflect.Field;
import java.net.URI;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestInitializer;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.InterceptingClientHttpRequestFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.web.client.RestTemplate;

/**
 * Keeps a {@link BranchInterceptor} and a {@link StreamingRequestFactory} in a {@link RestTemplate}, whose setters remove them. Every
 * request passes its initializers before it reads the interceptors, so restoring them here under a lock is thread-safe.
 */
@SuppressWarnings("removal") // applications still use RestTemplate
public final class RestTemplateGuard implements ClientHttpRequestInitializer {

    static final String ACCESSOR = "org.springframework.http.client.support.InterceptingHttpAccessor";

    private static final String INTERCEPTED_REQUEST = "org.springframework.http.client.InterceptingClientHttpRequest";

    /** Without it, calls still join, but all request bodies are buffered. */
    private static final @Nullable Field INTERCEPTING =
            ReflectionUtils.findField(RestTemplate.class, StreamingRequestFactory.FIELD);

    /** Spring Framework 6 has no such predicate. */
    private static final boolean CAN_BUFFER = ClassUtils.hasMethod(RestTemplate.class, "getBufferingPredicate");

    private final RestTemplate template;
    private final BranchInterceptor interceptor;
    private volatile boolean wasEmptied;

    private RestTemplateGuard(RestTemplate template, BranchInterceptor interceptor) {
        this.template = template;
        this.interceptor = interceptor;
    }

    /** Puts the interceptor first in the chain, where the URI still has the service name, unless the chain has one like it. */
    public static void attach(RestTemplate candidate, BranchInterceptor interceptor) {
        RestTemplate template =
                AopProxyUtils.getSingletonTarget(candidate) instanceof RestTemplate target ? target : candidate;
        interceptor.addTo(template.getInterceptors());
        RestTemplateGuard guard = new RestTemplateGuard(template, interceptor);
        List<ClientHttpRequestInitializer> initializers = template.getClientHttpRequestInitializers();
        if (initializers.stream()
                .noneMatch(present -> present instanceof RestTemplateGuard other && other.template == template)) {
            initializers.add(guard);
        }
        guard.enableStreaming();
    }

    static boolean canStream() {
        return INTERCEPTING != null && INTERCEPTING.trySetAccessible();
    }

    @Override
    public void initialize(ClientHttpRequest request) {
        restore();
        if (wasEmptied && !request.getClass().getName().equals(INTERCEPTED_REQUEST)) {
            interceptor.reportMissed(request);
        }
    }

    private synchronized void restore() {
        List<ClientHttpRequestInterceptor> interceptors = template.getInterceptors();
        if (interceptors.isEmpty()) {
            wasEmptied = true; // requests that were created in this state have no chain
        }
        interceptor.addTo(interceptors);
        enableStreaming();
    }

    private void enableStreaming() {
        ClientHttpRequestFactory factory = template.getRequestFactory();
        if (factory instanceof InterceptingClientHttpRequestFactory intercepting
                && factory.getClass() == InterceptingClientHttpRequestFactory.class
                && INTERCEPTING != null
                && INTERCEPTING.trySetAccessible()
                && ReflectionUtils.getField(INTERCEPTING, template) == factory) {
            ReflectionUtils.setField(
                    INTERCEPTING,
                    template,
                    new StreamingRequestFactory(intercepting.getDelegate(), template.getInterceptors(), this::buffers));
        }
    }

    private boolean buffers(URI uri, HttpMethod method) {
        BiPredicate<URI, HttpMethod> predicate = CAN_BUFFER ? template.getBufferingPredicate() : null;
        return predicate != null && predicate.test(uri, method);
    }
}
