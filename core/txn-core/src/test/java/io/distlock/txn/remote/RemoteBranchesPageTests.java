package io.distlock.txn.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.engine.VotedBranch;
import io.distlock.txn.log.memory.MemoryDecisionLog;
import io.distlock.txn.log.memory.MemoryDecisions;
import io.distlock.txn.remote.BranchCommand.Kind;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.Vote;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The test vectors of docs/reference/remote-branches.md, which somebody else's implementation relies on. */
class RemoteBranchesPageTests {

    private static final TransactionId TRANSACTION = TransactionId.parse("00000000000000a1-00000000000000b2-1f");
    private static final CallContext CALL = new CallContext(
            TRANSACTION,
            "2",
            "inventory",
            Instant.ofEpochMilli(1_795_411_200_000L),
            Duration.ofMillis(29_500),
            "AAECAwQFBgcICQoLDA0ODw");
    private static final CallAnswer ANSWER = new CallAnswer(
            CALL.nonce(),
            List.of(
                    new VotedBranch(new BranchId(TRANSACTION, "2.0471193", "http:inventory"), Vote.PREPARED),
                    new VotedBranch(new BranchId(TRANSACTION, "2.0471193.2.8800412", "http:payment"), Vote.PREPARED)));
    private static final BranchCommand COMMIT = new BranchCommand(
            Kind.COMMIT,
            TRANSACTION,
            "2.0471193",
            "inventory",
            Instant.ofEpochMilli(1_795_411_230_000L),
            "EBESExQVFhcYGRobHB0eHw");

    private final Path page = Path.of("../../docs/reference/remote-branches.md");

    @Test
    void pageShowsWhatIsSent() throws IOException {
        assertThat(vector(RemoteHeaders.CONTEXT)).isEqualTo(CALL.write(Clocks.KEYS));
        assertThat(vector(RemoteHeaders.ANSWER)).isEqualTo(ANSWER.write(Clocks.KEYS));
        assertThat(vector(RemoteHeaders.COMMAND)).isEqualTo(COMMIT.write(Clocks.KEYS));
        assertThat(vector(RemoteHeaders.OUTCOME)).isEqualTo(BranchOutcome.COMMITTED.write(Clocks.KEYS, COMMIT.nonce()));
        assertThat(Files.readString(page)).contains("`POST " + COMMIT.path() + "`");
    }

    @Test
    void whatThePageShowsIsUnderstood() throws IOException {
        Clocks clocks = new Clocks();
        RemoteOptions options = RemoteOptions.of("inventory");

        assertThat(new ContextVerifier(clocks.runtime(Clocks.KEYS, 1), options)
                        .verify(List.of(vector(RemoteHeaders.CONTEXT))))
                .isEqualTo(new Verified.Accepted<>(CALL));
        assertThat(CallAnswer.read(Clocks.KEYS, List.of(vector(RemoteHeaders.ANSWER)), CALL))
                .isEqualTo(new Verified.Accepted<>(ANSWER));
        assertThat(BranchCommand.read(
                        Clocks.KEYS,
                        options,
                        COMMIT.issuedAt(),
                        "POST",
                        COMMIT.path(),
                        List.of(vector(RemoteHeaders.COMMAND))))
                .isEqualTo(new Verified.Accepted<>(COMMIT));
        assertThat(BranchOutcome.read(Clocks.KEYS, List.of(vector(RemoteHeaders.OUTCOME)), COMMIT.nonce()))
                .contains(BranchOutcome.COMMITTED);
    }

    @Test
    void pageNamesEveryOutcomeWithItsStatus() throws IOException {
        List<String> rows = Files.readAllLines(page);

        assertThat(Arrays.asList(BranchOutcome.values())).allSatisfy(outcome -> assertThat(rows)
                .anyMatch(row -> row.startsWith("| ")
                        && row.contains("`" + outcome.text + "`")
                        && row.contains("| " + outcome.status + " |")));
    }

    @Test
    void logClientAndServerExchangeWhatThePageShows() throws IOException {
        TransactionId id = TransactionId.parse("1c168adb000000a1-00000000000000b2-1f");
        List<BranchId> listed = List.of(
                new BranchId(id, "2.0471193", "http:inventory"),
                new BranchId(id, "2.0471193.2.8800412", "http:payment"));
        MemoryDecisions decisions = new MemoryDecisions(
                LongStream.of(0x1c168adb000000a1L, 0xb2, 0xb3).iterator()::nextLong);
        decisions.open("coordinator", Instant.EPOCH);
        decisions.commit(DecisionRecord.commit(id, listed, "coordinator", Instant.EPOCH));
        RemoteRuntime runtime = new RemoteRuntime(Clocks.KEYS, new Clocks(), () -> 0, () -> 0);
        ServiceLogServer server = new ServiceLogServer(
                runtime,
                RemoteOptions.of("orders"),
                new MemoryDecisionLog(decisions, "server", runtime.wallClock()),
                heuristic -> {});
        RemoteCalls.Order request =
                new RemoteCalls.Order("POST", "/txn/branches/log/" + id + "/abort", vector(RemoteHeaders.COMMAND, 1));
        RemoteCalls.Answer response = new RemoteCalls.Answer(200, List.of(vector(RemoteHeaders.OUTCOME, 1)));
        ServiceLogClient client = new ServiceLogClient(Map.of("orders", runtime), (service, sent) -> {
            assertThat(sent).isEqualTo(request);
            return CompletableFuture.completedFuture(response);
        });

        assertThat(Services.await(ServiceLogFixtures.serve(server, request))).isEqualTo(response);
        assertThat(Services.await(client.abort(id)).decisionFor(listed.get(1))).isEqualTo(Decision.COMMIT);
        assertThat(Files.readString(page)).contains("`POST " + request.path() + "`");
    }

    @Test
    void pageNamesEveryLogOutcome() throws IOException {
        String text = Files.readString(page);

        assertThat(LogAnswer.Kind.values()).allSatisfy(kind -> assertThat(text).contains("`" + kind.text() + "`"));
    }

    private String vector(String header) throws IOException {
        return vector(header, 0);
    }

    private String vector(String header, int index) throws IOException {
        String start = "    " + header + ": ";
        return Files.readAllLines(page).stream()
                .filter(line -> line.startsWith(start))
                .skip(index)
                .findFirst()
                .orElseThrow()
                .substring(start.length());
    }
}
