package io.distlock.txn.autoconfigure.http.client;

import io.distlock.txn.autoconfigure.http.BranchCall;
import io.distlock.txn.autoconfigure.http.CallTransports;
import io.distlock.txn.autoconfigure.http.TargetClients;
import io.distlock.txn.remote.RemoteHeaders;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.InterceptingClientHttpRequestFactory;

/** Sends calls within transactions through {@link CallTransports}, and all other requests through the client's factory. Thread-safe. */
public final class BranchRequestFactory implements ClientHttpRequestFactory, DisposableBean {

    private final ClientHttpRequestFactory delegate;
    private final CallTransports<CallSender> senders;
    private final Supplier<TargetClients> clients;

    public BranchRequestFactory(
            ClientHttpRequestFactory delegate, CallTransports<CallSender> senders, Supplier<TargetClients> clients) {
        this.delegate = delegate;
        this.senders = senders;
        this.clients = clients;
    }

    @Override
    public ClientHttpRequest createRequest(URI uri, HttpMethod method) throws IOException {
        BranchCall call = clients.get().current();
        if (call == null) {
            return delegate.createRequest(uri, method);
        }
        // Only the header distinguishes the call from a request that one of its interceptors makes, such as for a
        // token.
        ClientHttpRequestInterceptor choice = (request, body, execution) ->
                call.context().equals(request.getHeaders().getFirst(RemoteHeaders.CONTEXT))
                        ? senders.blocking(call).send(request, body, call.timeout())
                        : execution.execute(request, body);
        return new InterceptingClientHttpRequestFactory(delegate, List.of(choice)).createRequest(uri, method);
    }

    @Override
    public void destroy() throws Exception {
        for (CallSender sender : senders.built()) {
            sender.destroy();
        }
        if (delegate instanceof DisposableBean disposable) {
            disposable.destroy();
        }
    }
}
