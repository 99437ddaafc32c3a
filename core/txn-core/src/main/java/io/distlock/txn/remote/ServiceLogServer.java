package io.distlock.txn.remote;

import io.distlock.diagnostics.Printable;
import io.distlock.txn.BranchId;
import io.distlock.txn.DecisionLogException;
import io.distlock.txn.Heuristic;
import io.distlock.txn.HeuristicOutcome;
import io.distlock.txn.TransactionId;
import io.distlock.txn.engine.OwnerListing;
import io.distlock.txn.remote.LogAnswer.Kind;
import io.distlock.txn.remote.Refusal.Reason;
import io.distlock.txn.remote.RemoteBranches.ServeResult;
import io.distlock.txn.spi.CopiedLogException;
import io.distlock.txn.spi.DecisionLog;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.Incarnation;
import io.distlock.txn.spi.Resolution;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Serves other services' signed requests about the log of this service. None of them can record COMMIT. Any instance can respond.
 *
 * <pre>
 * GET  /txn/branches/log
 * GET  /txn/branches/log/{transaction}
 * POST /txn/branches/log/{transaction}/abort
 * POST /txn/branches/log/{transaction}/heuristic/{branch}@{participant}/{outcome}
 * </pre>
 *
 * <p>Thread-safe.
 */
public final class ServiceLogServer {

    public static final String PATH = "/txn/branches/log";

    private static final Logger LOG = LoggerFactory.getLogger(ServiceLogServer.class);

    private static final int FAILURES_PER_WARNING = 100;
    private static final int PATH_LENGTH_MAX = 256;

    private static final String WRITER = "a participant in doubt";
    private static final Pattern REQUEST = Pattern.compile(
            "(?<method>GET|POST) " + PATH + "(?:/(?<tx>[0-9a-f-]{35,50})"
                    + "(?<action>/abort|/heuristic/(?<br>[0-9.]{1,32})@(?<participant>[\\w.:-]{1,64})/(?<outcome>[A-Z_]{1,16}))?)?");

    private final RemoteRuntime runtime;
    private final RemoteOptions options;
    private final DecisionLog log;
    private final String prefix;
    private final Consumer<Heuristic> heuristics;
    private final AtomicLong failures = new AtomicLong();
    private final AtomicLong declined = new AtomicLong();

    /** @param heuristics notified of the heuristic outcomes that other services report, including those that the log can no longer keep */
    public ServiceLogServer(
            RemoteRuntime runtime, RemoteOptions options, DecisionLog log, Consumer<Heuristic> heuristics) {
        this.heuristics = heuristics;
        this.runtime = runtime;
        this.options = options;
        this.log = log;
        this.prefix = ServiceLogIds.prefixOf(options.service());
    }

    /** As {@link RemoteBranches#serve}, for paths that start with {@link #PATH}. */
    public CompletionStage<ServeResult> serve(String method, String path, List<String> commands) {
        if (path.length() > PATH_LENGTH_MAX) {
            return refused(Refusal.of(Reason.TOO_LONG, "path", path.length(), PATH_LENGTH_MAX));
        }
        String line = method + " " + path;
        Optional<Request> request = parse(line);
        if (request.isEmpty()) {
            return refused(Refusal.of(Reason.UNKNOWN_COMMAND));
        }
        Verified<Matcher> read = SignedHeader.COMMAND.read(runtime.keys(), commands, line);
        if (read instanceof Verified.Refused<Matcher> rejected) {
            return refused(rejected.refusal());
        }
        Matcher fields = ((Verified.Accepted<Matcher>) read).value();
        if (!fields.group("to").equalsIgnoreCase(options.service())) {
            return refused(Refusal.of(Reason.OTHER_AUDIENCE, fields.group("to")));
        }
        return Freshness.of(options)
                .refusal(Instant.ofEpochMilli(Long.parseLong(fields.group("at"))), now())
                .map(ServiceLogServer::refused)
                .orElseGet(() -> respond(request.get(), fields.group("n"), line));
    }

    private CompletionStage<ServeResult> respond(Request request, String nonce, String line) {
        return log.incarnation()
                .thenCompose(mine -> mine.log().startsWith(prefix)
                        ? execute(request, mine)
                                .<ServeResult>thenApply(answer -> new ServeResult.Answered(
                                        answer.kind().status(), answer.write(runtime.keys(), nonce, line)))
                        : refused(Refusal.of(Reason.NO_SERVICE_LOG)))
                .exceptionally(failure -> unavailable(request, line, failure));
    }

    /** The cause is logged here because the response must not disclose it. */
    private ServeResult unavailable(Request request, String line, Throwable failure) {
        LOG.atLevel(failures.getAndIncrement() % FAILURES_PER_WARNING == 0 ? Level.WARN : Level.DEBUG)
                .log(
                        "Cannot serve {}. Other services cannot recover branches until this service's decision log is available: {}",
                        line,
                        Printable.of(failure));
        return new ServeResult.Refused(Refusal.of(
                Reason.LOG_UNREACHABLE,
                request.transaction().map(TransactionId::toString).orElse("-")));
    }

    private CompletionStage<LogAnswer> execute(Request request, Incarnation mine) {
        String id = mine.log();
        if (request.transaction().isEmpty()) {
            return log.ping().thenApply(done -> LogAnswer.of(id, Kind.OK));
        }
        TransactionId transaction = request.transaction().get();
        if (!transaction.log().equals(id)) { // this log would take the unknown coordinator for a retired one
            return CompletableFuture.completedFuture(LogAnswer.of(id, Kind.FOREIGN));
        }
        DecisionRecord abort = DecisionRecord.abort(transaction, WRITER, now());
        if (request.heuristic().isPresent()) {
            Heuristic heuristic = request.heuristic().get();
            return log.note(heuristic, abort).thenApply(done -> {
                heuristics.accept(heuristic);
                return LogAnswer.of(id, Kind.OK);
            });
        }
        if (request.writes()) {
            return log.abort(abort)
                    .thenCompose(resolution -> resolution instanceof Resolution.Recorded recorded
                            ? CompletableFuture.completedFuture(LogAnswer.of(id, recorded.record()))
                            : retired(mine))
                    .exceptionallyCompose(failure -> CopiedLogException.in(failure)
                            .map(copied -> CompletableFuture.completedFuture(declined(id, copied)))
                            .orElseGet(() -> CompletableFuture.failedFuture(failure)));
        }
        return log.read(transaction)
                .thenCompose(found -> found.isPresent()
                        ? CompletableFuture.completedFuture(LogAnswer.of(id, found.get()))
                        : OwnerListing.isAlive(log, transaction.incarnation())
                                .thenApply(alive -> LogAnswer.of(id, alive ? Kind.UNDECIDED : Kind.ORPHANED)));
    }

    private LogAnswer declined(String id, CopiedLogException copied) {
        LOG.atLevel(declined.getAndIncrement() % FAILURES_PER_WARNING == 0 ? Level.WARN : Level.DEBUG)
                .log("Declined another service's request to abort. {}", copied.getMessage());
        return LogAnswer.of(id, Kind.COPY);
    }

    /** The id is cached. A database that was replaced under this process knows no coordinator, including this one. */
    private CompletionStage<LogAnswer> retired(Incarnation mine) {
        return OwnerListing.isAlive(log, mine.id()).thenApply(alive -> {
            if (!alive) {
                throw new DecisionLogException("The database no longer lists this process in log " + mine.log());
            }
            return LogAnswer.of(mine.log(), Kind.RETIRED);
        });
    }

    private Optional<Request> parse(String line) {
        Matcher parts = REQUEST.matcher(line);
        if (!parts.matches() || parts.group("method").equals("POST") == (parts.group("action") == null)) {
            return Optional.empty();
        }
        try {
            Optional<TransactionId> transaction =
                    Optional.ofNullable(parts.group("tx")).map(TransactionId::parse);
            Optional<Heuristic> heuristic = Optional.ofNullable(parts.group("br"))
                    .map(branch -> new Heuristic(
                            new BranchId(transaction.orElseThrow(), branch, parts.group("participant")),
                            HeuristicOutcome.valueOf(parts.group("outcome")),
                            "Reported by the service of the branch, whose log has the details",
                            now()));
            return Optional.of(new Request(transaction, parts.group("action") != null, heuristic));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    private Instant now() {
        return runtime.wallClock().instant();
    }

    private static CompletionStage<ServeResult> refused(Refusal refusal) {
        return CompletableFuture.completedFuture(new ServeResult.Refused(refusal));
    }

    private record Request(Optional<TransactionId> transaction, boolean writes, Optional<Heuristic> heuristic) {}
}
