package io.distlock.txn.remote;

import io.distlock.txn.BranchId;
import io.distlock.txn.DecisionLogException;
import io.distlock.txn.Heuristic;
import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.CopiedLogException;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.ForeignLogs;
import io.distlock.txn.spi.ForeignLogs.State;
import io.distlock.txn.spi.Resolution;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Asks the {@link ServiceLogServer} of the service that owns a transaction's log. Thread-safe. */
public final class ServiceLogClient implements ForeignLogs {

    /** As {@link RemoteCalls}, without blocking. */
    @FunctionalInterface
    public interface Requests {

        CompletionStage<RemoteCalls.Answer> send(String service, RemoteCalls.Order request);
    }

    private static final String UNKNOWN_BRANCH = "/txn/branches/0000000000000000-0000000000000000-1/1.0000000";

    private final Map<String, RemoteRuntime> services;
    private final Map<String, String> ownersByPrefix;
    private final Requests requests;
    private final Map<String, String> logsByService = new ConcurrentHashMap<>();

    /**
     * A client for the configured services, each with the keys that sign requests to it.
     *
     * @throws IllegalArgumentException if the names of two services have the same hash
     */
    public ServiceLogClient(Map<String, RemoteRuntime> services, Requests requests) {
        this.services = Map.copyOf(services);
        this.ownersByPrefix = new ConcurrentHashMap<>(ServiceLogIds.byPrefix(services.keySet()));
        // A log ID is derived from the owner's own spelling of its name. Probes reveal one in mixed case.
        for (String service : services.keySet()) {
            ownersByPrefix.putIfAbsent(ServiceLogIds.prefixOf(service.toLowerCase(Locale.ROOT)), service);
            ownersByPrefix.putIfAbsent(ServiceLogIds.prefixOf(service.toUpperCase(Locale.ROOT)), service);
        }
        this.requests = requests;
    }

    @Override
    public boolean hasOwner(String log) {
        return ownersByPrefix.containsKey(ServiceLogIds.prefixIn(log));
    }

    @Override
    public Optional<String> owner(String log) {
        return Optional.ofNullable(ownersByPrefix.get(ServiceLogIds.prefixIn(log)));
    }

    @Override
    public Set<String> known() {
        return Set.copyOf(logsByService.values());
    }

    /** Checks that a service and its log are available; completes with the id of the log. */
    public CompletionStage<String> probe(String service) {
        return send(service, "GET", ServiceLogServer.PATH).thenApply(LogAnswer::log);
    }

    /**
     * Returns requests without side effects, of which every participant serves at least one. The first is cheaper, but requires a service
     * log.
     */
    public List<RemoteCalls.Order> protocolProbes(String service) {
        return Stream.of(ServiceLogServer.PATH, UNKNOWN_BRANCH)
                .map(path -> signed(service, "GET", path, runtimeOf(service).nonce()))
                .toList();
    }

    @Override
    public CompletionStage<State> read(TransactionId transaction) {
        return ask(transaction, "GET", "").thenApply(answer -> switch (answer.kind()) {
            case COMMIT, ABORT -> new State(Optional.of(decision(transaction, answer)), false);
            case UNDECIDED, ORPHANED -> new State(Optional.empty(), answer.kind() == LogAnswer.Kind.ORPHANED);
            default -> throw unexpected(transaction, answer);
        });
    }

    @Override
    public CompletionStage<Resolution> abort(TransactionId transaction) {
        return ask(transaction, "POST", "/abort").thenApply(answer -> switch (answer.kind()) {
            case COMMIT, ABORT -> new Resolution.Recorded(decision(transaction, answer));
            case RETIRED -> new Resolution.Retired();
            case COPY -> throw ofAnotherCopy(transaction);
            default -> throw unexpected(transaction, answer);
        });
    }

    @Override
    public CompletionStage<Void> note(Heuristic heuristic) {
        BranchId branch = heuristic.branch();
        return ask(
                        branch.transaction(),
                        "POST",
                        "/heuristic/%s@%s/%s"
                                .formatted(
                                        branch.branch(),
                                        branch.participant(),
                                        heuristic.outcome().name()))
                .thenAccept(answer -> {
                    if (answer.kind() != LogAnswer.Kind.OK) {
                        throw unexpected(branch.transaction(), answer);
                    }
                });
    }

    private CompletionStage<LogAnswer> ask(TransactionId transaction, String method, String action) {
        if (!hasOwner(transaction.log())) {
            return CompletableFuture.failedFuture(
                    new DecisionLogException("No service in distlock.txn.http.services owns log " + transaction.log()));
        }
        String service = ownerOf(transaction);
        return send(service, method, ServiceLogServer.PATH + "/" + transaction + action)
                .thenApply(answer -> {
                    if (!answer.log().equals(transaction.log())) {
                        throw new DecisionLogException(
                                ("Service '%s' responded from log %s, but transaction %s belongs to another one: its database"
                                                + " was replaced, or its instances use different databases."
                                                + " Start an instance on the original database")
                                        .formatted(service, answer.log(), transaction));
                    }
                    return answer;
                });
    }

    private CompletionStage<LogAnswer> send(String service, String method, String path) {
        RemoteRuntime runtime = runtimeOf(service);
        String nonce = runtime.nonce();
        String line = method + " " + path;
        RemoteCalls.Order request = signed(service, method, path, nonce);
        return requests.send(service, request).thenApply(response -> {
            LogAnswer answer = LogAnswer.read(runtime.keys(), response.outcomes(), nonce, line)
                    .orElseThrow(() -> unverified(service, response.status()));
            ownersByPrefix.putIfAbsent(ServiceLogIds.prefixIn(answer.log()), service);
            logsByService.put(service, answer.log());
            return answer;
        });
    }

    private RemoteCalls.Order signed(String service, String method, String path, String nonce) {
        RemoteRuntime runtime = runtimeOf(service);
        String fields = "to=" + service + ";at=" + runtime.wallClock().millis() + ";n=" + nonce;
        return new RemoteCalls.Order(
                method, path, SignedHeader.COMMAND.write(runtime.keys(), fields, method + " " + path));
    }

    private DecisionRecord decision(TransactionId transaction, LogAnswer answer) {
        String service = ownerOf(transaction);
        return answer.decision(
                transaction,
                "service " + service,
                runtimeOf(service).wallClock().instant());
    }

    private CopiedLogException ofAnotherCopy(TransactionId transaction) {
        return new CopiedLogException(
                ("Transaction %s began in a copy of the log of service '%s', in a database with another name. If another environment"
                                + " shares the database server, leave its branches to it. If the log was moved, complete them with logLost")
                        .formatted(transaction, ownerOf(transaction)));
    }

    private String ownerOf(TransactionId transaction) {
        return Objects.requireNonNull(ownersByPrefix.get(ServiceLogIds.prefixIn(transaction.log())));
    }

    private RemoteRuntime runtimeOf(String service) {
        return Objects.requireNonNull(services.get(service), service);
    }

    /** The status is not signed, so it only selects the advice. */
    private static DecisionLogException unverified(String service, int status) {
        String advice =
                switch (status) {
                    case 502, 503, 504 ->
                        "The service or its log database is unavailable, or a proxy rejected the size of the response header";
                    case 401 ->
                        "It may not run distlock yet. Check its secret and service name, the clocks of both services, and that distlock.txn.http.targets.%s.url includes its context path"
                                .formatted(service);
                    default ->
                        "It may not run distlock yet. Check its distlock.txn.log.scope, its secret, and that distlock.txn.http.targets.%s.url includes its context path"
                                .formatted(service);
                };
        String unsigned = status >= 502 && status <= 504 ? "" : " and no valid signature";
        return new DecisionLogException("Service '%s' responded to a log request with status %d%s. %s"
                .formatted(service, status, unsigned, advice));
    }

    private static DecisionLogException unexpected(TransactionId transaction, LogAnswer answer) {
        return new DecisionLogException("Unexpected response '%s' from the log of %s"
                .formatted(answer.kind().text(), transaction));
    }
}
