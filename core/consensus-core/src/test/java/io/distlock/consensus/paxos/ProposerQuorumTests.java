package io.distlock.consensus.paxos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.distlock.consensus.Ballot;
import io.distlock.consensus.RegisterKey;
import io.distlock.consensus.RequestId;
import io.distlock.consensus.paxos.Change.Edit;
import io.distlock.consensus.paxos.Change.Reach;
import io.distlock.consensus.paxos.Outcome.Decided;
import io.distlock.consensus.paxos.Outcome.Effect;
import io.distlock.consensus.paxos.Request.Accept;
import io.distlock.consensus.paxos.Request.Prepare;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which replies a proposer counts, and what it concludes from them. Each test delivers the replies of three acceptors one by one. */
class ProposerQuorumTests {

    private static final RegisterKey KEY = RegisterKey.of("k");
    private static final Configuration GROUP = Configuration.first("g", List.of("A", "B", "C"));
    private static final Ballot FIRST_BALLOT = new Ballot(11, 1);
    private static final Change REMOVAL =
            new Change(Optional.of(RequestId.of("removal")), found -> new Edit.Put(Optional.empty()), Reach.EVERYBODY);

    private final Proposer proposer = new Proposer(KEY, 1);

    @BeforeEach
    void leaveRoomForEarlierVotes() {
        proposer.startAbove(10);
    }

    @Test
    void valueIsChosenOnlyOnceAMajorityHasAcceptedIt() {
        Step accept = prepared(append("a"), Vote.NONE, Vote.NONE);

        assertThat(accepted(0, accept)).isEqualTo(Step.NOTHING);
        assertThat(accepted(0, accept)).as("duplicate reply").isEqualTo(Step.NOTHING);
        assertThat(accepted(2, accept).outcome())
                .contains(new Decided(FIRST_BALLOT, Optional.of("a"), Effect.CHANGED, false));
    }

    @Test
    void changeAppliesToTheValueWithTheHighestBallot() {
        assertThat(proposed(prepared(append("c"), vote(4, "b"), vote(3, "a")))).contains("bc");
    }

    @Test
    void changeAppliesToTheValueOfTheAcceptorsInsteadOfTheLastOwnProposal() {
        prepared(append("a"), Vote.NONE, Vote.NONE);
        proposer.giveUp();

        assertThat(proposed(prepared(append("c"), vote(12, "b"), vote(12, "b"))))
                .contains("bc");
    }

    @Test
    void acceptorThatIsNoMemberDoesNotCount() {
        Step prepare = proposer.change(GROUP.without(2, 2), append("a"));
        promised(0, prepare, Vote.NONE);

        assertThat(promised(2, prepare, Vote.NONE)).isEqualTo(Step.NOTHING);
    }

    @Test
    void replyToAnEarlierReadDoesNotCount() {
        Step earlier = proposer.read(GROUP);
        proposer.giveUp();
        reported(0, proposer.read(GROUP), Vote.NONE);

        assertThat(reported(1, earlier, Vote.NONE)).isEqualTo(Step.NOTHING);
    }

    @Test
    void promiseOfAnotherBallotDoesNotCount() {
        Step prepare = proposer.change(GROUP, append("a"));
        promised(0, prepare, Vote.NONE);

        assertThat(proposer.receive(1, new Reply.Promise(number(prepare), new Ballot(3, 1), Vote.NONE, Ballot.ZERO)))
                .isEqualTo(Step.NOTHING);
    }

    @Test
    void acceptanceOfAnotherBallotDoesNotCount() {
        Step accept = prepared(append("a"), Vote.NONE, Vote.NONE);
        accepted(0, accept);

        assertThat(proposer.receive(1, new Reply.Accepted(number(accept), new Ballot(3, 1))))
                .isEqualTo(Step.NOTHING);
    }

    @Test
    void requestNumbersAreNeverReused() {
        Step prepare = proposer.change(GROUP, append("a"));
        Step catchUp = proposer.receive(0, new Reply.TooHigh(number(prepare), FIRST_BALLOT, 5));
        proposer.giveUp();
        Step forget = Step.send(proposer.forget(GROUP, FIRST_BALLOT));
        Step read = proposer.read(GROUP);

        assertThat(List.of(number(prepare), number(catchUp), number(forget), number(read)))
                .doesNotHaveDuplicates();
    }

    @Test
    void unchangedValueIsNotWrittenIfAMajorityHasIt() {
        Vote chosen = vote(3, "a");

        assertThat(prepared(Change.none(), chosen, chosen))
                .isEqualTo(Step.end(new Decided(chosen.ballot(), Optional.of("a"), Effect.KEPT, false)));
    }

    @Test
    void rewriteProposesAChosenValueAgain() {
        assertThat(proposed(prepared(Change.rewriting(), vote(3, "a"), vote(3, "a"))))
                .contains("a");
    }

    @Test
    void rewriteDoesNotCreateAnAbsentRegister() {
        assertThat(prepared(Change.rewriting(), Vote.NONE, Vote.NONE))
                .isEqualTo(Step.end(new Decided(Ballot.ZERO, Optional.empty(), Effect.KEPT, false)));
    }

    @Test
    void promiseOfTheNextBallotIsNotUsedInAnotherConfiguration() {
        Step accept = prepared(append("a"), Vote.NONE, Vote.NONE);
        accepted(0, accept);
        accepted(1, accept);

        assertThat(request(proposer.change(GROUP.without(0, 2), append("b")))).isInstanceOf(Prepare.class);
    }

    @Test
    void removalPromisesNoNextBallot() {
        Step accept = prepared(REMOVAL, vote(3, "a"), vote(3, "a"));
        accepted(0, accept);
        accepted(1, accept);
        accepted(2, accept);

        assertThat(request(proposer.change(GROUP, append("b")))).isInstanceOf(Prepare.class);
    }

    @Test
    void removalThatOnlyAMajorityAcceptsIsDecidedButNotEverywhere() {
        Step accept = prepared(REMOVAL, vote(3, "a"), vote(3, "a"));
        accepted(0, accept);
        accepted(1, accept);

        assertThat(proposer.giveUp()).contains(new Decided(FIRST_BALLOT, Optional.empty(), Effect.CHANGED, false));
    }

    @Test
    void retryBelowTheHorizonIsNotAppliedWithAPromisedBallot() {
        Vote collected = new Vote(new Ballot(9, 2), RegisterState.absent(8).pack());
        Step accept = prepared(append("a"), collected, collected);
        accepted(0, accept);
        accepted(1, accept);
        Change retry =
                new Change(Optional.of(new RequestId("b", 4)), append("b").rule(), Reach.MAJORITY);

        assertThat(proposer.change(GROUP, retry)).isEqualTo(Step.end(new Outcome.Forgotten()));
    }

    @Test
    void acceptIsUnclearOnceAMajorityOfRepliesIsLost() {
        Step accept = prepared(append("a"), Vote.NONE, Vote.NONE);

        assertThat(proposer.lost(1, number(accept))).isEqualTo(Step.NOTHING);
        assertThat(accepted(0, accept)).isEqualTo(Step.NOTHING);
        assertThat(proposer.lost(2, number(accept)).outcome()).contains(new Outcome.Unclear(FIRST_BALLOT));
    }

    @Test
    void acceptanceCountsAfterItWasReportedLost() {
        Step accept = prepared(append("a"), Vote.NONE, Vote.NONE);
        proposer.lost(1, number(accept));
        accepted(1, accept);

        assertThat(proposer.lost(2, number(accept))).isEqualTo(Step.NOTHING);
        assertThat(accepted(0, accept).outcome()).containsInstanceOf(Decided.class);
    }

    @Test
    void lostRequestOfAnEarlierAttemptDoesNotEndTheCurrentOne() {
        Step earlier = proposer.read(GROUP);
        proposer.giveUp();
        proposer.lost(0, number(proposer.read(GROUP)));

        assertThat(proposer.lost(1, number(earlier))).isEqualTo(Step.NOTHING);
    }

    @Test
    void changeDuringAnAttemptIsRejected() {
        proposer.read(GROUP);

        assertThatIllegalStateException().isThrownBy(() -> proposer.change(GROUP, append("a")));
    }

    @Test
    void idMustBePositive() {
        assertThatIllegalArgumentException().isThrownBy(() -> new Proposer(KEY, 0));
    }

    /** Runs phase one with a majority that reports these votes. */
    private Step prepared(Change change, Vote first, Vote second) {
        Step prepare = proposer.change(GROUP, change);
        promised(0, prepare, first);
        return promised(1, prepare, second);
    }

    private Step promised(int seat, Step prepare, Vote vote) {
        Ballot ballot = ((Prepare) request(prepare)).ballot();
        return proposer.receive(seat, new Reply.Promise(number(prepare), ballot, vote, Ballot.ZERO));
    }

    private Step accepted(int seat, Step accept) {
        return proposer.receive(seat, new Reply.Accepted(number(accept), ((Accept) request(accept)).ballot()));
    }

    private Step reported(int seat, Step read, Vote vote) {
        return proposer.receive(seat, new Reply.State(number(read), vote.ballot(), vote, Ballot.ZERO));
    }

    private static Optional<String> proposed(Step accept) {
        return RegisterState.unpack(((Accept) request(accept)).value()).value();
    }

    private static Request request(Step step) {
        return step.messages().get(0).request();
    }

    private static long number(Step step) {
        return request(step).header().number();
    }

    private static Change append(String text) {
        return new Change(
                Optional.of(RequestId.of(text)),
                found -> new Edit.Put(Optional.of(found.orElse("") + text)),
                Reach.MAJORITY);
    }

    private static Vote vote(long counter, String value) {
        RegisterState state = RegisterState.absent(0).changed(Optional.of(value), "rival", counter);
        return new Vote(new Ballot(counter, 2), state.pack());
    }
}
