package io.distlock.txn.autoconfigure.http;

import io.distlock.txn.remote.RemoteCalls;
import io.distlock.txn.remote.RemoteHeaders;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Sends orders to branches in other services. No circuit breaker is in the way: an order that is held back leaves a branch in doubt.
 * Thread-safe.
 */
final class HttpOrders implements RemoteCalls {

    private final HttpTargets targets;
    private final TargetClients clients;
    private final Supplier<TargetAddresses> addresses;
    private final OrderTracing tracing;
    private final PlainTextWarning plainText;

    HttpOrders(
            HttpTargets targets,
            TargetClients clients,
            Supplier<TargetAddresses> addresses,
            OrderTracing tracing,
            PlainTextWarning plainText) {
        this.targets = targets;
        this.clients = clients;
        this.addresses = addresses;
        this.tracing = tracing;
        this.plainText = plainText;
    }

    @Override
    public Answer send(String target, Order order) throws Exception {
        HttpTarget to = targets.named(target);
        return tracing.trace(to, order, headers -> send(to, order, headers));
    }

    private Answer send(HttpTarget target, Order order, Map<String, String> headers) throws Exception {
        TargetAddresses instances = addresses.get();
        URI base = instances.of(target.name(), target.base());
        try {
            return send(target, base, order, headers);
        } catch (ConnectException | HttpConnectTimeoutException e) {
            if (instances instanceof CachedAddresses cached) {
                cached.unreachable(target.base(), base);
            }
            // it was not sent, so this does not repeat it
            URI other = instances.of(target.name(), target.base());
            if (other.equals(base)) {
                throw e;
            }
            return send(target, other, order, headers);
        }
    }

    private Answer send(HttpTarget target, URI base, Order order, Map<String, String> headers) throws Exception {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(base + order.path())).method(order.method(), BodyPublishers.noBody());
        headers.forEach(request::header);
        request.setHeader(RemoteHeaders.COMMAND, order.command());
        HttpResponse<Void> response =
                clients.blocking(target).send(request, target.orderTimeout(), BodySubscribers.discarding());
        if ("http".equalsIgnoreCase(base.getScheme())) {
            plainText.responded(target.name(), base.getHost());
        }
        return new Answer(response.statusCode(), response.headers().allValues(RemoteHeaders.OUTCOME));
    }
}
