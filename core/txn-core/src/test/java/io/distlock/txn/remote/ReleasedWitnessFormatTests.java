package io.distlock.txn.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.StoredRecords;
import io.distlock.txn.BranchId;
import io.distlock.txn.Heuristic;
import io.distlock.txn.TransactionId;
import io.distlock.txn.engine.VotedBranch;
import io.distlock.txn.log.DecisionCodec;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.Vote;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** An unconfirmed decision, and the headers that carry the count of a vote, as a released version wrote them. */
class ReleasedWitnessFormatTests {

    private static final Instant THEN = Instant.parse("2026-01-01T00:00:00Z");
    private static final String NONCE = "AAECAwQFBgcICQoLDA0ODw";
    private static final TransactionId ID = new TransactionId("00000000000000a1", "00000000000000b2", 31);
    private static final BranchId BRANCH = new BranchId(ID, "2.0471193", "http:stock");
    private static final CallContext CALL =
            new CallContext(ID, "2", "stock", THEN, Duration.ofSeconds(30), CallContext.markedAsAcceptingCounts(NONCE));
    private static final CallAnswer VOTE =
            new CallAnswer(CALL.nonce(), List.of(new VotedBranch(BRANCH, Vote.PREPARED, 2)));
    private static final DecisionRecord KEPT =
            DecisionRecord.commit(ID, List.of(BRANCH), "order", THEN).with(Heuristic.unconfirmed(BRANCH, THEN));

    private final Map<String, String> released = StoredRecords.released(
                    1, "witnesses", ReleasedWitnessFormatTests::write)
            .texts();

    @Test
    void sameTextsAreWritten() {
        assertThat(write().texts()).isEqualTo(released);
    }

    @Test
    void decisionIsReadAsUnconfirmed() {
        assertThat(new DecisionCodec().decode(ID, released.get("decision")))
                .isEqualTo(KEPT)
                .matches(DecisionRecord::isUnconfirmed);
    }

    @Test
    void countsAreRead() {
        assertThat(CallAnswer.read(Clocks.KEYS, header("vote"), CALL)).isEqualTo(new Verified.Accepted<>(VOTE));
        assertThat(readCommit("commit").count()).contains(2);
        assertThat(readCommit("commit-by-recovery").count()).isEmpty();
    }

    @Test
    void responsesAreRead() {
        assertThat(BranchOutcome.read(Clocks.KEYS, header("unconfirmed"), NONCE))
                .contains(BranchOutcome.UNCONFIRMED);
        assertThat(BranchOutcome.read(Clocks.KEYS, header("elsewhere"), NONCE)).contains(BranchOutcome.ELSEWHERE);
    }

    private List<String> header(String name) {
        return List.of(released.get(name));
    }

    private BranchCommand readCommit(String name) {
        String path = commit(Optional.empty()).path();
        Verified<BranchCommand> read =
                BranchCommand.read(Clocks.KEYS, RemoteOptions.of("stock"), THEN, "POST", path, header(name));
        return ((Verified.Accepted<BranchCommand>) read).value();
    }

    private static BranchCommand commit(Optional<Integer> count) {
        String nonce = BranchCommand.markedWithCount(NONCE, count);
        return new BranchCommand(BranchCommand.Kind.COMMIT, ID, BRANCH.branch(), "stock", THEN, nonce);
    }

    private static StoredRecords write() {
        return StoredRecords.of(new TreeMap<>(Map.of(
                "decision", new DecisionCodec().encode(KEPT),
                "vote", VOTE.write(Clocks.KEYS),
                "commit", commit(Optional.of(2)).write(Clocks.KEYS),
                "commit-by-recovery", commit(Optional.empty()).write(Clocks.KEYS),
                "unconfirmed", BranchOutcome.UNCONFIRMED.write(Clocks.KEYS, NONCE),
                "elsewhere", BranchOutcome.ELSEWHERE.write(Clocks.KEYS, NONCE))));
    }
}
