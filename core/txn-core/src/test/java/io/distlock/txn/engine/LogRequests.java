package io.distlock.txn.engine;

import io.distlock.simulation.VirtualProcess;
import io.distlock.txn.Heuristic;
import io.distlock.txn.TransactionId;
import io.distlock.txn.remote.RemoteCalls;
import io.distlock.txn.remote.RemoteOptions;
import io.distlock.txn.remote.RemoteRuntime;
import io.distlock.txn.remote.ServiceLogClient;
import io.distlock.txn.remote.ServiceLogFixtures;
import io.distlock.txn.remote.ServiceLogServer;
import io.distlock.txn.spi.DecisionLog;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.ForeignLogs;
import io.distlock.txn.spi.Incarnation;
import io.distlock.txn.spi.Resolution;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Connects the production log client and server of an instance to the simulated network. Confined to one thread. */
final class LogRequests {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Pattern OUTCOME = Pattern.compile(";o=([a-z]+)");

    private final RemoteWorld remote;
    private final VirtualProcess process;
    private final RemoteRuntime runtime;
    private final RemoteOptions options;
    private final DecisionLog log;
    private final ServiceLogServer server;

    LogRequests(
            RemoteWorld remote, VirtualProcess process, RemoteRuntime runtime, RemoteOptions options, DecisionLog log) {
        this.remote = remote;
        this.process = process;
        this.runtime = runtime;
        this.options = options;
        this.log = log;
        this.server = new ServiceLogServer(runtime, options, log, heuristic -> {});
    }

    ForeignLogs client() {
        ForeignLogs client = new ServiceLogClient(
                remote.services().keySet().stream().collect(Collectors.toMap(name -> name, name -> runtime)),
                this::send);
        return remote.bug() == RemoteBug.UNREACHABLE_MEANS_ABORT ? new AbortingOnFailure(client) : client;
    }

    CompletionStage<RemoteCalls.Answer> serve(RemoteCalls.Order request) {
        return ServiceLogFixtures.serve(
                remote.bug() == RemoteBug.CLONED_LOG_ANSWERS ? ignoringLogId(request) : server, request);
    }

    private ServiceLogServer ignoringLogId(RemoteCalls.Order request) {
        String requested = TransactionId.parse(request.path().split("/", -1)[4]).log();
        return new ServiceLogServer(
                runtime,
                options,
                ServiceLogFixtures.withIncarnation(log, mine -> new Incarnation(requested, mine.id())),
                heuristic -> {});
    }

    private CompletionStage<RemoteCalls.Answer> send(String service, RemoteCalls.Order request) {
        ServiceInstance instance =
                Objects.requireNonNull(remote.services().get(service)).any(runtime.random());
        CompletionStage<RemoteCalls.Answer> sent = remote.world()
                .network()
                .callAsync(process, instance.process(), request.path(), () -> instance.serve(request));
        return NetworkedDecisionLog.Calls.withTimeout(process, TIMEOUT, sent)
                .whenComplete((answer, failure) -> remote.world().guarded(() -> remote.world()
                        .simulation()
                        .sometimes(
                                "log " + request.method() + ": " + (failure == null ? outcome(answer) : "timeout"))));
    }

    private static String outcome(RemoteCalls.Answer answer) {
        Matcher outcome = OUTCOME.matcher(String.join("", answer.outcomes()));
        return outcome.find() ? outcome.group(1) : "unsigned";
    }

    private record AbortingOnFailure(ForeignLogs logs) implements ForeignLogs {

        @Override
        public boolean hasOwner(String log) {
            return logs.hasOwner(log);
        }

        @Override
        public Set<String> known() {
            return logs.known();
        }

        @Override
        public CompletionStage<ForeignLogs.State> read(TransactionId transaction) {
            return logs.read(transaction);
        }

        @Override
        public CompletionStage<Resolution> abort(TransactionId transaction) {
            return logs.abort(transaction)
                    .exceptionallyCompose(
                            failure -> failure.getCause() instanceof NetworkedDecisionLog.NoAnswerException
                                    ? CompletableFuture.completedFuture(new Resolution.Recorded(
                                            DecisionRecord.abort(transaction, "assumed", Instant.EPOCH)))
                                    : CompletableFuture.failedFuture(failure));
        }

        @Override
        public CompletionStage<Void> note(Heuristic heuristic) {
            return logs.note(heuristic);
        }
    }
}
