package io.distlock.txn.autoconfigure.http;

import io.distlock.txn.remote.RemoteCalls;
import io.distlock.txn.remote.RemoteHeaders;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/**
 * Sends orders to branches in other services. No circuit breaker is in the way: an order that is held back leaves a branch in doubt.
 * Thread-safe.
 */
final class HttpOrders implements RemoteCalls {

    private static final Log logger = LogFactory.getLog(HttpOrders.class);
    private static final int UNAUTHORIZED = 401;
    private static final int UNAVAILABLE = 503;

    private final Set<String> behindProxy = ConcurrentHashMap.newKeySet();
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
        Answer answer = tracing.trace(to, order, headers -> send(to, order, headers));
        if (answer.status() == UNAVAILABLE && addresses.get() instanceof CachedAddresses cached) {
            cached.unfinished(to.base());
        }
        return answer;
    }

    /** Calls use the JVM's proxy, so a branch can be prepared in a service that accepts no direct connection. */
    private Answer send(HttpTarget target, Order order, Map<String, String> headers) throws Exception {
        URI base = addresses.get().of(target.name(), target.base());
        boolean proxyFirst = behindProxy.contains(target.name());
        Optional<Answer> proxied = proxyFirst ? sendThroughProxy(target, base, order, headers) : Optional.empty();
        if (proxied.isPresent()) {
            return proxied.get();
        }
        try {
            return sendDirectly(target, base, order, headers);
        } catch (ConnectException | HttpConnectTimeoutException e) {
            Optional<Answer> fallback = proxyFirst ? Optional.empty() : sendThroughProxy(target, base, order, headers);
            if (fallback.isEmpty()) {
                throw e;
            }
            return fallback.get();
        }
    }

    /** Empty without a proxy, and if the response may be the proxy's own. */
    private Optional<Answer> sendThroughProxy(HttpTarget target, URI base, Order order, Map<String, String> headers)
            throws InterruptedException {
        Optional<BlockingClient> client = clients.proxied(target, base);
        try {
            if (client.isPresent()) {
                Answer answer = send(client.get(), target, base, order, headers);
                if (!answer.outcomes().isEmpty()) {
                    behindProxy.add(target.name());
                    return Optional.of(answer);
                }
                if (answer.status() == UNAUTHORIZED) { // a service does not sign its rejection of a key
                    behindProxy.remove(target.name());
                    return Optional.of(answer);
                }
                logger.debug("The proxy returned %d for service '%s'".formatted(answer.status(), target.name()));
            }
        } catch (IOException e) {
            logger.debug("Service '%s' did not respond through the proxy".formatted(target.name()), e);
        }
        behindProxy.remove(target.name());
        return Optional.empty();
    }

    private Answer sendDirectly(HttpTarget target, URI base, Order order, Map<String, String> headers)
            throws IOException, InterruptedException {
        TargetAddresses instances = addresses.get();
        try {
            return send(clients.blocking(target), target, base, order, headers);
        } catch (ConnectException | HttpConnectTimeoutException e) {
            if (instances instanceof CachedAddresses cached) {
                cached.unreachable(target.base(), base);
            }
            // it was not sent, so this does not repeat it
            URI other = instances.of(target.name(), target.base());
            if (other.equals(base)) {
                throw e;
            }
            return send(clients.blocking(target), target, other, order, headers);
        }
    }

    private Answer send(BlockingClient client, HttpTarget target, URI base, Order order, Map<String, String> headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(base + order.path())).method(order.method(), BodyPublishers.noBody());
        headers.forEach(request::header);
        request.setHeader(RemoteHeaders.COMMAND, order.command());
        HttpResponse<Void> response;
        try {
            response = client.send(request, target.orderTimeout(), BodySubscribers.discarding());
        } catch (ConnectException e) {
            // The JDK's exception has no message.
            ConnectException described = new ConnectException(
                    "Cannot connect to %s%s".formatted(base.getHost(), base.getPort() < 0 ? "" : ":" + base.getPort()));
            described.initCause(e);
            throw described;
        }
        if ("http".equalsIgnoreCase(base.getScheme())) {
            plainText.responded(target.name(), base.getHost());
        }
        return new Answer(response.statusCode(), response.headers().allValues(RemoteHeaders.OUTCOME));
    }
}
