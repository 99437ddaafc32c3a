package io.distlock.txn.autoconfigure.http.feign;

import feign.Client;
import feign.Request;
import feign.RequestTemplate;
import feign.Response;
import feign.Target;
import io.distlock.txn.autoconfigure.http.BranchCall;
import io.distlock.txn.autoconfigure.http.BranchCaller;
import io.distlock.txn.autoconfigure.http.Headers;
import io.distlock.txn.autoconfigure.http.OutgoingRequest;
import io.distlock.txn.autoconfigure.http.breaker.BreakerRuns;
import io.distlock.txn.remote.RemoteHeaders;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.springframework.web.util.UriComponentsBuilder;

/**
 * Makes Feign requests to targets branches of the current transaction. It wraps the load balancer, so it sees service names, and is below
 * decoders and fallbacks, so it sees every vote. Thread-safe.
 */
final class FeignBranches {

    private final BranchCaller caller;
    private final Optional<BreakerRuns> breakers;

    /**
     * The contexts of the calls in progress. A request can pass here more than once, for example for its builder and for its client bean.
     * Identity distinguishes such a context from one that was copied from an incoming request.
     */
    private final Set<String> sending = Collections.synchronizedSet(Collections.newSetFromMap(new IdentityHashMap<>()));

    FeignBranches(BranchCaller caller, Optional<BreakerRuns> breakers) {
        this.caller = caller;
        this.breakers = breakers;
    }

    Response execute(Client delegate, Request request, Request.Options options) throws IOException {
        if (request.headers().getOrDefault(RemoteHeaders.CONTEXT, List.of()).stream()
                .anyMatch(sending::contains)) {
            return delegate.execute(request, options);
        }
        Optional<BranchCall> call = caller.open(
                new OutgoingRequest(request.httpMethod().name(), parse(request.url()), clientName(request)));
        return call.isPresent()
                ? send(delegate, call.get(), request, options)
                : delegate.execute(withContext(request, Optional.empty()), options);
    }

    /** The circuit breakers, if the client calls a third party, so that its fallback must not cause a rollback. */
    Optional<BreakerRuns> breakersToExempt(Target<?> target) {
        return breakers.filter(any -> target instanceof Target.HardCodedTarget
                && !caller.isTarget(target.name())
                && (caller.isIndependent(target.name()) || !caller.hostsTarget(parse(target.url()))));
    }

    /** Lenient, because Feign accepts URLs that {@link URI} rejects. */
    private static URI parse(String url) {
        try {
            return new URI(url);
        } catch (URISyntaxException e) {
            return UriComponentsBuilder.fromUriString(url, UriComponentsBuilder.ParserType.WHAT_WG)
                    .build()
                    .toUri();
        }
    }

    private Response send(Client delegate, BranchCall call, Request request, Request.Options options)
            throws IOException {
        sending.add(call.context());
        try {
            Response response = CompleteResponses.read(
                    request,
                    delegate.execute(withContext(request, Optional.of(call)), bounded(options, call.timeout())),
                    call);
            call.responded(
                    response.status(),
                    List.copyOf(response.headers().getOrDefault(RemoteHeaders.ANSWER, List.of())),
                    List.copyOf(response.headers().getOrDefault(RemoteHeaders.WRITES, List.of())));
            Map<String, Collection<String>> headers = new LinkedHashMap<>(response.headers());
            headers.keySet().removeIf(Headers::isInternal);
            return response.toBuilder().headers(headers).build();
        } catch (IOException | RuntimeException | Error e) {
            call.failed(e);
            throw e;
        } finally {
            sending.remove(call.context());
        }
    }

    /** Also removes a context that an interceptor copied from the incoming request. */
    private static Request withContext(Request request, Optional<BranchCall> call) {
        Map<String, Collection<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        headers.putAll(request.headers());
        if (headers.remove(RemoteHeaders.CONTEXT) == null && call.isEmpty()) {
            return request;
        }
        call.ifPresent(branch -> headers.put(RemoteHeaders.CONTEXT, List.of(branch.context())));
        call.flatMap(BranchCall::writes).ifPresent(writes -> headers.put(RemoteHeaders.WRITES, List.of(writes)));
        return Request.create(
                request.httpMethod(),
                request.url(),
                headers,
                request.body(),
                request.charset(),
                request.requestTemplate());
    }

    /** Ends with the transaction at the latest, and follows no redirect, which would send the context elsewhere. */
    private static Request.Options bounded(Request.Options options, Duration timeout) {
        Duration read = Duration.ofMillis(options.readTimeoutMillis());
        boolean isShorter = !read.isZero() && read.compareTo(timeout) < 0;
        return new Request.Options(
                Duration.ofMillis(options.connectTimeoutMillis()), isShorter ? read : timeout, false);
    }

    private static Optional<String> clientName(Request request) {
        return Optional.ofNullable(request.requestTemplate())
                .map(RequestTemplate::feignTarget)
                .map(Target::name);
    }
}
