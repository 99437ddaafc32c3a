package io.distlock.microservices.operations;

import io.distlock.txn.remote.RemoteHeaders;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Records the signed requests that the instances of a {@link Shop} receive, as evidence that a hazard occurred. Thread-safe. */
final class ShopTraffic {

    private static final Pattern TRANSACTION = Pattern.compile("([0-9a-f]{16}-[0-9a-f]{16}-[0-9a-f]+)");
    private static final Pattern KEY = Pattern.compile(";k=([^;]+)");
    private static final Pattern AUDIENCE = Pattern.compile(";to=([^;]+)");

    private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
    private final Map<Step, ShopInstance> workers = new ConcurrentHashMap<>();
    private final Map<ShopInstance, AtomicInteger> busy = new ConcurrentHashMap<>();

    enum Kind {
        CALL,
        COMMIT,
        ROLLBACK,
        QUERY
    }

    /**
     * A signed request and its response.
     *
     * @param busyThreads how many threads of the receiver were handling calls and unsigned requests when it arrived
     */
    record Request(Kind kind, String transaction, ShopInstance receiver, String key, int busyThreads, int status) {

        boolean succeeded() {
            return status == HttpServletResponse.SC_OK;
        }
    }

    /** A request, with the instance that did the work of one service in its transaction. */
    record Exchange(ShopInstance worker, Request request) {

        ShopInstance receiver() {
            return request.receiver();
        }
    }

    private record Step(String transaction, String service) {}

    /** Returns the first filter of an instance. */
    Filter filterOf(ShopInstance instance) {
        return (servletRequest, servletResponse, chain) -> {
            HttpServletRequest request = (HttpServletRequest) servletRequest;
            HttpServletResponse response = (HttpServletResponse) servletResponse;
            if (instance.isDisconnected()) {
                response.setStatus(HttpServletResponse.SC_BAD_GATEWAY);
                return;
            }
            String command = request.getHeader(RemoteHeaders.COMMAND);
            String signed = Objects.requireNonNullElse(
                    command != null ? command : request.getHeader(RemoteHeaders.CONTEXT), "");
            String path = request.getRequestURI();
            String transaction = find(TRANSACTION, command != null ? path : signed);
            int threads = command == null ? 1 : 0;
            int busyThreads = busy(instance).getAndAdd(threads);
            if (command == null && !transaction.isEmpty()) {
                worked(transaction, instance);
            }
            try {
                chain.doFilter(request, response);
            } finally {
                busy(instance).addAndGet(-threads);
            }
            if (find(AUDIENCE, signed).equals(instance.service())) { // its port may have been another service's
                Kind kind = command == null ? Kind.CALL : kindOfCommand(path);
                requests.add(
                        new Request(kind, transaction, instance, find(KEY, signed), busyThreads, response.getStatus()));
            }
        };
    }

    void worked(String transaction, ShopInstance instance) {
        workers.put(new Step(transaction, instance.service()), instance);
    }

    Stream<Request> requests() {
        return requests.stream();
    }

    /** Returns the commands to a service, each with the instance that took the call. */
    Stream<Exchange> commands(Kind kind, String service) {
        return exchanges(kind, service)
                .filter(exchange -> exchange.receiver().service().equals(service));
    }

    /** Returns all calls, each with the instance that made it. */
    Stream<Exchange> calls() {
        return exchanges(Kind.CALL, Shop.ORDER);
    }

    int busyThreads(ShopInstance instance) {
        return busy(instance).get();
    }

    void clear() {
        requests.clear();
    }

    private Stream<Exchange> exchanges(Kind kind, String service) {
        return requests().filter(request -> request.kind() == kind).flatMap(request -> Stream.ofNullable(
                        workers.get(new Step(request.transaction(), service)))
                .map(worker -> new Exchange(worker, request)));
    }

    private AtomicInteger busy(ShopInstance instance) {
        return busy.computeIfAbsent(instance, key -> new AtomicInteger());
    }

    private static Kind kindOfCommand(String path) {
        if (path.endsWith("/commit")) {
            return Kind.COMMIT;
        }
        return path.endsWith("/rollback") ? Kind.ROLLBACK : Kind.QUERY;
    }

    private static String find(Pattern pattern, String text) {
        Matcher matcher = pattern.matcher(text);
        return matcher.find() ? matcher.group(1) : "";
    }
}
