package io.distlock.txn.autoconfigure.http.client;

import io.distlock.txn.TransactionCoordinator.Scope;
import io.distlock.txn.autoconfigure.http.BranchCall;
import io.distlock.txn.autoconfigure.http.BranchCaller;
import io.distlock.txn.autoconfigure.http.Headers;
import io.distlock.txn.autoconfigure.http.OutgoingRequest;
import io.distlock.txn.autoconfigure.http.TargetClients;
import io.distlock.txn.remote.RemoteHeaders;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.Ordered;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.util.function.SingletonSupplier;

/**
 * Makes requests to configured services branches of the transaction of the calling thread. Other requests are sent without it. Thread-safe.
 */
public final class BranchInterceptor implements ClientHttpRequestInterceptor, Ordered {

    private static final String INTERCEPTED = BranchInterceptor.class.getName();

    private final Supplier<BranchCaller> caller;
    private final Supplier<TargetClients> clients;

    private BranchInterceptor(Supplier<BranchCaller> caller, Supplier<TargetClients> clients) {
        this.caller = caller;
        this.clients = clients;
    }

    /** Returns an interceptor that looks the beans up at first use. */
    public static BranchInterceptor of(ObjectProvider<BranchCaller> caller, ObjectProvider<TargetClients> clients) {
        return new BranchInterceptor(
                SingletonSupplier.of(() -> caller.getObject())::obtain,
                SingletonSupplier.of(() -> clients.getObject())::obtain);
    }

    /** Adds a copy at the start of a chain that has none. Its identity distinguishes a second interceptor from a retry of this one. */
    void addTo(List<ClientHttpRequestInterceptor> chain) {
        if (chain.stream().noneMatch(BranchInterceptor.class::isInstance)) {
            chain.add(0, new BranchInterceptor(caller, clients));
        }
    }

    /** See {@link BranchCaller#admitsDirectly}. */
    boolean admitsDirectly(HttpMethod method, URI uri) {
        return caller.get().admitsDirectly(describe(method, uri));
    }

    /** See {@link BranchCaller#reportMissed}. */
    void reportMissed(HttpRequest request) {
        caller.get().reportMissed(describe(request.getMethod(), request.getURI()));
    }

    @Override
    public ClientHttpResponse intercept(HttpRequest request, byte[] body, ClientHttpRequestExecution execution)
            throws IOException {
        if (request.getAttributes().putIfAbsent(INTERCEPTED, this) instanceof BranchInterceptor first
                && first != this) {
            return execution.execute(request, body); // a client that is built from a bean can have two of these
        }
        // one that was copied from somewhere would take a stranger in
        Headers.remove(request.getHeaders(), RemoteHeaders.CONTEXT);
        Optional<BranchCall> call = caller.get().open(describe(request.getMethod(), request.getURI()));
        return call.isPresent() ? send(call.get(), request, body, execution) : execution.execute(request, body);
    }

    /** {@code RestTemplate} sorts its interceptors when a load balancer adds its own. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    private static OutgoingRequest describe(HttpMethod method, URI uri) {
        return new OutgoingRequest(method.name(), uri);
    }

    private ClientHttpResponse send(
            BranchCall call, HttpRequest request, byte[] body, ClientHttpRequestExecution execution)
            throws IOException {
        try (Scope sending = clients.get().sending(call)) {
            request.getHeaders().set(RemoteHeaders.CONTEXT, call.context());
            call.writes().ifPresent(writes -> request.getHeaders().set(RemoteHeaders.WRITES, writes));
            ClientHttpResponse response =
                    BufferedCallResponse.complete(request, execution.execute(request, body), call);
            List<String> answers = Headers.values(response.getHeaders(), RemoteHeaders.ANSWER);
            call.responded(
                    response.getStatusCode().value(),
                    answers,
                    Headers.values(response.getHeaders(), RemoteHeaders.WRITES));
            return Headers.removeInternal(response::getHeaders)
                    ? response
                    : new FilteredResponse(response, Headers.withoutInternal(response.getHeaders()));
        } catch (IOException | RuntimeException | Error e) {
            call.failed(e);
            throw e;
        }
    }
}
