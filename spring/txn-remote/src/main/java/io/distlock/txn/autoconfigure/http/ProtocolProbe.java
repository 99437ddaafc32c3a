package io.distlock.txn.autoconfigure.http;

import io.distlock.txn.remote.RemoteCalls;
import io.distlock.txn.remote.RemoteHeaders;
import io.distlock.txn.transport.CommandSender;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/** Determines whether a service runs distlock, with GET and OPTIONS requests that every version serves. Thread-safe. */
record ProtocolProbe(
        Function<String, List<RemoteCalls.Order>> requests,
        Function<HttpTarget, Optional<CommandSender>> senders,
        Supplier<TargetAddresses> addresses,
        TargetClients clients) {

    private static final Log logger = LogFactory.getLog(ProtocolProbe.class);

    /** A participant rejects this with 413 on any path, before authentication and whatever its secret. */
    private static final String OVERSIZED_CONTEXT = "probe".repeat(103);

    /** Statuses of a proxy that has not reached the service. */
    static final Set<Integer> UNAVAILABLE = Set.of(408, 429, 502, 503, 504);

    /** Statuses of an application for an unknown request. Others, such as 401, may come from a gateway that admits the calls. */
    private static final Set<Integer> UNHANDLED = Set.of(200, 404, 500);

    enum Result {
        PRESENT,
        ABSENT,
        /** Only some instances run distlock. The load balancer may choose only those. */
        MIXED,
        /** Rejected either by a service without distlock, or by a gateway in front of one with it. */
        DENIED,
        UNREACHABLE
    }

    /**
     * Blocks for at most the target's command timeout per request.
     *
     * @param path of an HTTP call, or empty
     * @param everyInstance whether to continue after an instance that runs distlock
     */
    Result run(HttpTarget target, String path, boolean everyInstance) {
        return attempt(target, () -> {
            Optional<CommandSender> sender = senders.apply(target);
            return sender.isPresent() ? through(sender.get(), target) : overHttp(target, path, everyInstance);
        });
    }

    private Result through(CommandSender sender, HttpTarget target) throws Exception {
        try {
            sender.send(target.name(), requests.apply(target.name()).get(0), target.orderTimeout());
            return Result.PRESENT;
        } catch (UnsupportedOperationException noEndpoint) {
            return Result.ABSENT;
        }
    }

    private Result overHttp(HttpTarget target, String path, boolean everyInstance)
            throws IOException, InterruptedException {
        TargetAddresses source = addresses.get();
        if (source instanceof CachedAddresses registry) {
            List<URI> instances = registry.all(target.base());
            if (!instances.isEmpty()) {
                Result result = ofInstances(target, instances, path, everyInstance);
                if (result != Result.UNREACHABLE) {
                    return result;
                }
                // A deployment may have replaced them. This waits for the registry.
                registry.unreachable(target.base(), instances.get(0));
                List<URI> added = registry.all(target.base()).stream()
                        .filter(instance -> !instances.contains(instance))
                        .toList();
                return ofInstances(target, added, path, everyInstance);
            }
        }
        return at(target, source.of(target.name(), target.base()), path);
    }

    /** There is no gateway in front of a registered instance, so it has denied a request itself. */
    private Result ofInstances(HttpTarget target, List<URI> instances, String path, boolean everyInstance) {
        boolean present = false;
        boolean absent = false;
        for (URI instance : instances) {
            Result result = attempt(target, () -> at(target, instance, path));
            present |= result == Result.PRESENT;
            absent |= result == Result.ABSENT || (result == Result.DENIED && target.isAddressedByName());
            if (present && (absent || !everyInstance)) {
                break;
            }
        }
        if (absent) {
            return present ? Result.MIXED : Result.ABSENT;
        }
        return present ? Result.PRESENT : Result.UNREACHABLE;
    }

    /** Verifies no signature: a forged response only admits a call, whose vote is verified. */
    private Result at(HttpTarget target, URI base, String path) throws IOException, InterruptedException {
        Set<Integer> statuses = new HashSet<>();
        for (RemoteCalls.Order request : requests.apply(target.name())) {
            HttpResponse<Void> response = send(
                    target,
                    HttpRequest.newBuilder(URI.create(base + request.path()))
                            .header(RemoteHeaders.COMMAND, request.command()));
            if (response.headers().firstValue(RemoteHeaders.OUTCOME).isPresent()) {
                return Result.PRESENT;
            }
            if (UNAVAILABLE.contains(response.statusCode())) {
                return Result.UNREACHABLE;
            }
            statuses.add(response.statusCode());
        }
        // The secrets may differ, or a gateway may route only the application's own paths.
        // The dot keeps a path that starts with two slashes from naming a host.
        URI call = base.resolve("/").resolve("." + (path.isEmpty() ? base.getRawPath() + "/" : path));
        HttpRequest.Builder options = HttpRequest.newBuilder(call)
                .method("OPTIONS", HttpRequest.BodyPublishers.noBody())
                .header(RemoteHeaders.CONTEXT, OVERSIZED_CONTEXT);
        int status = send(target, options).statusCode();
        if (status == HttpURLConnection.HTTP_ENTITY_TOO_LARGE) {
            return Result.PRESENT;
        }
        statuses.add(status);
        return UNHANDLED.containsAll(statuses) ? Result.ABSENT : Result.DENIED;
    }

    private HttpResponse<Void> send(HttpTarget target, HttpRequest.Builder request)
            throws IOException, InterruptedException {
        try {
            return clients.blocking(target).send(request, target.orderTimeout(), BodySubscribers.discarding());
        } catch (ConnectException | HttpConnectTimeoutException e) {
            Optional<BlockingClient> proxied =
                    clients.proxied(target, request.build().uri());
            if (proxied.isEmpty()) {
                throw e;
            }
            return proxied.get().send(request, target.orderTimeout(), BodySubscribers.discarding());
        }
    }

    private static Result attempt(HttpTarget target, Callable<Result> probe) {
        try {
            return probe.call();
        } catch (Exception e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            logger.debug("Service '%s' did not respond to a probe".formatted(target.name()), e);
            return Result.UNREACHABLE;
        }
    }
}
