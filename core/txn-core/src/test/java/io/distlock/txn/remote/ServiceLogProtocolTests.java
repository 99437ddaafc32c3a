package io.distlock.txn.remote;

import static io.distlock.txn.remote.Services.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.simulation.Seeds;
import io.distlock.simulation.check.RandomText;
import io.distlock.txn.BranchId;
import io.distlock.txn.DecisionLogException;
import io.distlock.txn.Heuristic;
import io.distlock.txn.HeuristicOutcome;
import io.distlock.txn.TransactionId;
import io.distlock.txn.log.memory.MemoryDecisionLog;
import io.distlock.txn.log.memory.MemoryDecisions;
import io.distlock.txn.remote.LogAnswer.Kind;
import io.distlock.txn.remote.Refusal.Reason;
import io.distlock.txn.remote.RemoteBranches.ServeResult;
import io.distlock.txn.remote.RemoteCalls.Answer;
import io.distlock.txn.remote.RemoteCalls.Order;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.DecisionLog;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.ForeignLogs.State;
import io.distlock.txn.spi.Incarnation;
import io.distlock.txn.spi.Resolution;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The log client against the log server, and each against invalid messages. */
class ServiceLogProtocolTests {

    private static final String NONCE = "AAECAwQFBgcICQoLDA0ODw";

    private final Clocks clocks = new Clocks();
    private final RemoteRuntime runtime = clocks.runtime(Clocks.KEYS, 1);
    private final MemoryDecisions decisions = ServiceLogFixtures.decisionsOf("orders", new SplittableRandom(1));
    private final MemoryDecisions otherDecisions = ServiceLogFixtures.decisionsOf("orders", new SplittableRandom(2));
    private final Incarnation coordinator = decisions.open("coordinator", Instant.EPOCH);
    private final TransactionId id = new TransactionId(coordinator.log(), coordinator.id(), 31);
    private final BranchId branch = new BranchId(id, "2.0471193", "http:inventory");
    private final DecisionRecord commit = DecisionRecord.commit(id, List.of(branch), "coordinator", Instant.EPOCH);
    private final Heuristic heuristic = new Heuristic(branch, HeuristicOutcome.COMMITTED, "manual", Instant.EPOCH);
    private final String path = ServiceLogServer.PATH + "/" + id;
    private final String abort = path + "/abort";
    private final DecisionLog log = open(decisions);
    private ServiceLogServer server = server(log);
    private final ServiceLogClient client = client(this::serve);

    @Test
    void probeLearnsTheLogId() {
        assertThat(client.known()).isEmpty();
        assertThat(await(client.probe("orders"))).isEqualTo(id.log());
        assertThat(client.known()).containsExactly(id.log());
    }

    @Test
    void readReportsTheCoordinatorAndDecidesNothing() {
        assertThat(await(client.read(id))).isEqualTo(new State(Optional.empty(), false));
        decisions.fence(coordinator.id());

        assertThat(await(client.read(id))).isEqualTo(new State(Optional.empty(), true));
        assertThat(decisions.read(id)).isEmpty();
    }

    @Test
    void abortIsIdempotentAndPreventsCommit() {
        assertThat(await(client.abort(id)).decisionFor(branch)).isEqualTo(Decision.ABORT);
        decisions.commit(commit);

        assertThat(await(client.abort(id)).decisionFor(branch)).isEqualTo(Decision.ABORT);
        assertThat(await(client.read(id)).decision())
                .map(DecisionRecord::decision)
                .contains(Decision.ABORT);
    }

    @Test
    void abortReturnsAnExistingCommitForListedBranchesOnly() {
        decisions.commit(commit);

        Resolution resolution = await(client.abort(id));

        assertThat(resolution.decisionFor(new BranchId(id, "2.0471193.1", "stock")))
                .isEqualTo(Decision.COMMIT);
        assertThat(resolution.decisionFor(new BranchId(id, "2.0471194.1", "stock")))
                .isEqualTo(Decision.ABORT);
        assertThat(decisions.read(id)).contains(commit);
    }

    @Test
    void retiredCoordinatorIsReported() {
        decisions.fence(coordinator.id());
        decisions.retire(coordinator.id());

        assertThat(await(client.abort(id))).isEqualTo(new Resolution.Retired());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10_000})
    void databaseReplacedUnderARunningServerNeverAnswersRetired(int owners) {
        IntStream.range(0, owners).forEach(i -> otherDecisions.open("other", Instant.EPOCH));
        server = server(ServiceLogFixtures.withIncarnation(open(otherDecisions), current -> coordinator));

        assertUnknown(client.abort(id), "status 503");
    }

    @Test
    void anotherLogUnderTheSameNameResolvesNothing() {
        server = server(open(otherDecisions));

        assertUnknown(client.read(id), "belongs to another one");
        assertUnknown(client.abort(id), "belongs to another one");
        assertUnknown(client.note(heuristic), "belongs to another one");
        assertThat(serve(new Order("POST", abort, sign("POST", abort))).status())
                .isEqualTo(409);
    }

    @Test
    void sharedLogIsNotServed() {
        server = server(open(new MemoryDecisions(new SplittableRandom(3))));

        assertUnknown(client.abort(id), "distlock.txn.log.scope");
    }

    @Test
    void unavailableLogIsNotReportedAsMisconfiguration() {
        log.close();

        assertUnknown(client.abort(id), "status 503. The service or its log database is unavailable");
    }

    @Test
    void clockDifferenceIsNamedAsAPossibleCause() {
        assertUnknown(
                client(request -> {
                            clocks.pass(Duration.ofMinutes(1));
                            return serve(request);
                        })
                        .abort(id),
                "clocks");
    }

    @ParameterizedTest
    @EnumSource
    void heuristicOutcomeIsNotedOnceAndKeepsTheDecision(HeuristicOutcome outcome) {
        decisions.commit(commit);
        Heuristic longest = new Heuristic(longestBranch(0), outcome, "manual", Instant.EPOCH);

        await(client.note(longest));
        await(client.note(longest));

        DecisionRecord noted = decisions.read(id).orElseThrow();
        assertThat(noted.decisionFor(branch)).isEqualTo(Decision.COMMIT);
        assertThat(noted.heuristics()).extracting(Heuristic::branch).containsExactly(longest.branch());
        assertThat(noted.heuristics()).extracting(Heuristic::outcome).containsExactly(outcome);
    }

    @Test
    void commitCannotBeRecordedRemotely() {
        assertThat(rejection("POST", path + "/commit", sign("POST", path + "/commit")))
                .isEqualTo(Reason.UNKNOWN_COMMAND);

        await(client.note(heuristic));

        assertThat(decisions.read(id)).map(DecisionRecord::decision).contains(Decision.ABORT);
    }

    @Test
    void largestCommitFitsWithTheLongestKeyId() {
        String keyId = "k".repeat(32);
        RemoteRuntime longKey = clocks.runtime(new RemoteKeys(keyId, Map.of(keyId, Clocks.SECRET)), 2);
        server = new ServiceLogServer(longKey, RemoteOptions.of("orders"), log, heuristic -> {});
        List<BranchId> branches = IntStream.range(0, DecisionRecord.BRANCHES_MAX)
                .mapToObj(this::longestBranch)
                .toList();
        decisions.commit(DecisionRecord.commit(id, branches, "coordinator", Instant.EPOCH));

        State state = await(new ServiceLogClient(
                        Map.of("orders", longKey), (service, request) -> ServiceLogFixtures.serve(server, request))
                .read(id));

        assertThat(state.decision()).map(DecisionRecord::branches).contains(branches);
    }

    @Test
    void requestNeedsExactlyOneValidSignature() {
        String signed = sign("POST", abort);
        RemoteKeys otherSecret = new RemoteKeys("2026a", Map.of("2026a", Clocks.OTHER_SECRET));

        assertThat(rejection("POST", abort)).isEqualTo(Reason.MISSING);
        assertThat(rejection("POST", abort, signed, signed)).isEqualTo(Reason.REPEATED);
        assertThat(rejection("POST", abort, signed.replace("k=2026a", "k=old"))).isEqualTo(Reason.UNKNOWN_KEY);
        assertThat(rejection("POST", abort, sign(otherSecret, "orders", "POST " + abort)))
                .isEqualTo(Reason.BAD_SIGNATURE);
    }

    @Test
    void signatureCoversMethodPathAndService() {
        assertThat(rejection("POST", abort, sign("GET", abort))).isEqualTo(Reason.BAD_SIGNATURE);
        assertThat(rejection("POST", abort, sign("POST", path + "0/abort"))).isEqualTo(Reason.BAD_SIGNATURE);
        assertThat(rejection("POST", abort, sign(Clocks.KEYS, "payment", "POST " + abort)))
                .isEqualTo(Reason.OTHER_AUDIENCE);
    }

    @ParameterizedTest
    @CsvSource({"41, EXPIRED", "-11, NOT_YET_VALID"})
    void requestMustBeFresh(int ageSeconds, Reason reason) {
        String signed = sign("POST", abort);
        clocks.pass(Duration.ofSeconds(ageSeconds));

        assertThat(rejection("POST", abort, signed)).isEqualTo(reason);
    }

    @Test
    void oversizedRequestIsRejected() {
        assertThat(rejection("POST", path + "0".repeat(256), "v=1")).isEqualTo(Reason.TOO_LONG);
        assertThat(rejection("POST", abort, "v=1;" + "0".repeat(256))).isEqualTo(Reason.TOO_LONG);
    }

    @ParameterizedTest
    @CsvSource({
        "GET, /abort",
        "PUT, /abort",
        "post, /abort",
        "POST, ''",
        "DELETE, ''",
        "POST, /abort/",
        "POST, /abort?x=y",
        "POST, /../abort",
        "POST, /retire",
        "POST, -/abort",
        "POST, /heuristic/1@stock/COMMIT",
        "POST, /heuristic/1/MIXED",
        "GET, /heuristic/1@stock/MIXED"
    })
    void otherRequestIsRejectedEvenIfSigned(String method, String suffix) {
        assertThat(rejection(method, path + suffix, sign(method, path + suffix)))
                .isEqualTo(Reason.UNKNOWN_COMMAND);
    }

    @Test
    void responseIsBoundToTheNonce() {
        Answer earlier = serve(new Order("POST", abort, sign("POST", abort)));

        assertUnknown(client(request -> earlier).abort(id), "no valid signature");
    }

    @Test
    void responseIsBoundToMethodAndPath() {
        LogAnswer answer = LogAnswer.of(id.log(), Kind.ABORT);

        assertThat(await(responding(answer, "POST " + abort).abort(id))).isInstanceOf(Resolution.Recorded.class);
        assertUnknown(responding(answer, "GET " + abort).abort(id), "no valid signature");
        assertUnknown(responding(answer, "POST " + path + "0/abort").abort(id), "no valid signature");
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 302, 401, 404, 409, 503})
    void unsignedResponseIsUnknown(int status) {
        assertUnknown(client(request -> new Answer(status, List.of())).abort(id), "status " + status);
    }

    @Test
    void outcomeOfAnotherKindOfRequestIsUnknown() {
        LogAnswer retired = LogAnswer.of(id.log(), Kind.RETIRED);

        assertUnknown(
                responding(LogAnswer.of(id.log(), Kind.ORPHANED), "POST " + abort)
                        .abort(id),
                "Unexpected");
        assertUnknown(responding(retired, "GET " + path).read(id), "Unexpected");
        assertUnknown(
                responding(retired, "POST " + path + "/heuristic/2.0471193@http:inventory/COMMITTED")
                        .note(heuristic),
                "Unexpected");
    }

    @Test
    void logWithoutAConfiguredOwnerIsUnknown() {
        TransactionId other = new TransactionId("0".repeat(16), id.incarnation(), 1);

        assertThat(client.hasOwner(other.log())).isFalse();
        assertUnknown(client.abort(other), "distlock.txn.http.services");
    }

    @Test
    void serviceNamesWithTheSameHashAreRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new ServiceLogClient(
                        Map.of("service-9049", runtime, "service-40850", runtime),
                        (service, request) -> new CompletableFuture<>()))
                .withMessageContainingAll("service-9049", "service-40850");
    }

    @Test
    void damagedRequestIsRejected() {
        List<String> paths = List.of(ServiceLogServer.PATH, path, abort, path + "/heuristic/2.1@xa:stock/MIXED");
        Seeds.first(300).run(simulation -> {
            RandomText random = new RandomText(simulation.random(), ";=/@.");
            int index = simulation.random().nextInt(paths.size());
            String method = index < 2 ? "GET" : "POST";
            String target = paths.get(index);
            String signed = sign(method, target);

            for (int i = 0; i < 20; i++) {
                assertThat(rejection(method, target, random.damaged(signed))).isNotEqualTo(Reason.LOG_UNREACHABLE);
                assertThat(rejection(method, random.damaged(target), signed)).isNotEqualTo(Reason.LOG_UNREACHABLE);
            }
        });
    }

    @Test
    void responseIsReadBackOrRejected() {
        Seeds.first(300).run(simulation -> {
            RandomText random = new RandomText(simulation.random(), ";=+@");
            List<Kind> kinds = List.of(Kind.values());
            Kind kind = kinds.get(simulation.random().nextInt(kinds.size()));
            List<String> branches = Stream.generate(
                            () -> random.of("09.", 1, 32) + "@" + random.of("AZaz09._:-", 1, 64))
                    .limit(kind == Kind.COMMIT ? simulation.random().nextInt(1, 65) : 0)
                    .toList();
            LogAnswer answer = new LogAnswer(random.of("0123456789abcdef", 16, 16), kind, branches);
            String nonce = random.of("AZaz09_-", 22, 22);
            String line = "POST " + abort;
            String header = answer.write(Clocks.KEYS, nonce, line);

            assertThat(LogAnswer.read(Clocks.KEYS, List.of(header), nonce, line))
                    .contains(answer);
            assertThat(BranchOutcome.read(Clocks.KEYS, List.of(header), nonce)).isEmpty();
            for (int i = 0; i < 20; i++) {
                assertThat(LogAnswer.read(Clocks.KEYS, List.of(random.damaged(header)), nonce, line))
                        .isEmpty();
                assertThat(LogAnswer.read(Clocks.KEYS, List.of(header), nonce, random.damaged(line)))
                        .isEmpty();
            }
        });
    }

    @Test
    void onlyCommitListsBranches() {
        assertUnknown(
                responding(LogAnswer.of(id.log(), Kind.COMMIT), "POST " + abort).abort(id), "status 200");
        assertUnknown(
                responding(new LogAnswer(id.log(), Kind.ABORT, List.of("1@stock")), "POST " + abort)
                        .abort(id),
                "status 200");
    }

    private BranchId longestBranch(int index) {
        return new BranchId(id, "1.".repeat(15) + (10 + index), "Az09._:-".repeat(8));
    }

    private DecisionLog open(MemoryDecisions content) {
        return new MemoryDecisionLog(content, "server", clocks);
    }

    private ServiceLogServer server(DecisionLog served) {
        return new ServiceLogServer(runtime, RemoteOptions.of("orders"), served, heuristic -> {});
    }

    private Answer serve(Order request) {
        return await(ServiceLogFixtures.serve(server, request));
    }

    private ServiceLogClient client(Function<Order, Answer> transport) {
        return new ServiceLogClient(
                Map.of("orders", runtime),
                (service, request) -> CompletableFuture.completedFuture(transport.apply(request)));
    }

    /** Receives a response with the correct nonce, signed for the given method and path. */
    private ServiceLogClient responding(LogAnswer answer, String line) {
        return client(request -> new Answer(
                200, List.of(answer.write(Clocks.KEYS, request.command().replaceAll(".*;n=|;s=.*", ""), line))));
    }

    private String sign(String method, String target) {
        return sign(Clocks.KEYS, "orders", method + " " + target);
    }

    private String sign(RemoteKeys keys, String service, String line) {
        return SignedHeader.COMMAND.write(keys, "to=" + service + ";at=" + clocks.millis() + ";n=" + NONCE, line);
    }

    /** Also checks that nothing was recorded. */
    private Reason rejection(String method, String target, String... headers) {
        ServeResult result = await(server.serve(method, target, List.of(headers)));
        assertThat(result).isInstanceOf(ServeResult.Refused.class);
        assertThat(decisions.read(id)).isEmpty();
        return ((ServeResult.Refused) result).refusal().reason();
    }

    private static void assertUnknown(CompletionStage<?> response, String message) {
        assertThatThrownBy(() -> await(response))
                .hasCauseInstanceOf(DecisionLogException.class)
                .hasMessageContaining(message);
    }
}
