package io.distlock.txn.remote;

import io.distlock.txn.BranchId;
import io.distlock.txn.HeuristicOutcome;
import io.distlock.txn.TransactionId;
import io.distlock.txn.engine.ParticipantNames;
import io.distlock.txn.engine.ServiceStore;
import io.distlock.txn.engine.UnconfirmedException;
import io.distlock.txn.engine.UnfinishedException;
import io.distlock.txn.remote.BranchCommand.Kind;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.BranchesBelow;
import io.distlock.txn.spi.HeuristicException;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.TransactionParticipant;
import io.distlock.txn.spi.Vote;
import java.util.List;

/**
 * Another service as a participant. Its branches are prepared by the calls themselves, see {@link OutgoingCalls}, and it has none in doubt:
 * the other service asks the log for itself.
 *
 * <p>Only a signed answer counts as one, whatever the status of the response. Thread-safe.
 */
public final class RemoteParticipant implements TransactionParticipant {

    private static final String PREFIX = ParticipantNames.SERVICE_PREFIX;

    private final String target;
    private final RemoteCalls calls;
    private final RemoteRuntime runtime;

    /**
     * A service to be reached.
     *
     * @param target its name, by which {@code calls} reach it and which it knows as its own
     */
    public RemoteParticipant(String target, RemoteCalls calls, RemoteRuntime runtime) {
        this.target = RemoteOptions.requireService(target);
        this.calls = calls;
        this.runtime = runtime;
    }

    /** Name of the participant that stands for a service, such as {@code http:inventory}. */
    public static String nameOf(String target) {
        return PREFIX + target;
    }

    static boolean isService(String participant) {
        return participant.startsWith(PREFIX);
    }

    static String targetOf(String participant) {
        if (!isService(participant)) {
            throw new IllegalArgumentException("Participant '%s' is not a remote service".formatted(participant));
        }
        return participant.substring(PREFIX.length());
    }

    @Override
    public String name() {
        return nameOf(target);
    }

    /** Fails, because the vote comes with the answer to the call; a branch that is asked for it got no answer. */
    @Override
    public Vote prepare(BranchId branch) {
        throw new IllegalStateException("The call of branch %s has not received a response".formatted(branch));
    }

    @Override
    public void commit(BranchId branch) throws Exception {
        BranchOutcome outcome = send(Kind.COMMIT, branch);
        switch (outcome) {
            case COMMITTED -> {}
            case UNCONFIRMED -> throw new UnconfirmedException(branch, notEnded(Kind.COMMIT, branch, outcome));
            case ROLLED_BACK -> throw heuristic(HeuristicOutcome.ROLLED_BACK, branch);
            case MIXED -> throw heuristic(HeuristicOutcome.MIXED, branch);
            case HAZARD -> throw heuristic(HeuristicOutcome.HAZARD, branch);
            case PREPARED, UNFINISHED, ELSEWHERE, UNKNOWN -> throw notEnded(Kind.COMMIT, branch, outcome);
        }
    }

    @Override
    public void rollback(BranchId branch) throws Exception {
        BranchOutcome outcome = send(Kind.ROLLBACK, branch);
        switch (outcome) {
            case ROLLED_BACK -> {}
            case COMMITTED -> throw heuristic(HeuristicOutcome.COMMITTED, branch);
            case MIXED -> throw heuristic(HeuristicOutcome.MIXED, branch);
            case HAZARD -> throw heuristic(HeuristicOutcome.HAZARD, branch);
            case PREPARED, UNFINISHED, UNCONFIRMED, ELSEWHERE, UNKNOWN ->
                throw notEnded(Kind.ROLLBACK, branch, outcome);
        }
    }

    @Override
    public BranchStatus status(BranchId branch) throws Exception {
        BranchOutcome outcome = send(Kind.STATUS, branch);
        return switch (outcome) {
            case COMMITTED -> BranchStatus.COMMITTED;
            case ROLLED_BACK -> BranchStatus.ROLLED_BACK;
            case PREPARED -> BranchStatus.PREPARED;
            case UNKNOWN, UNCONFIRMED, MIXED, HAZARD -> BranchStatus.UNKNOWN;
            case UNFINISHED, ELSEWHERE -> throw notEnded(Kind.STATUS, branch, outcome);
        };
    }

    @Override
    public List<InDoubtBranch> inDoubt(int limit) {
        return List.of();
    }

    @Override
    public Object branchStore() {
        return new ServiceStore(target);
    }

    /** None: what is below its branches is in the other service. */
    @Override
    public BranchesBelow below(TransactionId transaction, String branch) {
        return new BranchesBelow(List.of(), true);
    }

    private BranchOutcome send(Kind kind, BranchId branch) throws Exception {
        if (!branch.participant().equalsIgnoreCase(name())) {
            throw new IllegalArgumentException("Branch " + branch + " is not one of participant '" + name() + "'");
        }
        BranchCommand command = new BranchCommand(
                kind,
                branch.transaction(),
                branch.branch(),
                target,
                runtime.wallClock().instant(),
                kind == Kind.COMMIT
                        ? BranchCommand.markedWithCount(
                                runtime.nonce(), runtime.counts().of(branch))
                        : runtime.nonce());
        String signature = command.write(runtime.keys());
        RemoteCalls.Answer answer = calls.send(target, new RemoteCalls.Order(kind.method, command.path(), signature));
        return BranchOutcome.read(runtime.keys(), answer.outcomes(), command.nonce())
                .orElseThrow(() -> new IllegalStateException(
                        "Service '%s' responded to %s of branch %s with %d and no outcome. Check that distlock.txn.http.targets.%1$s.url includes its context path, and that both services have the same secret"
                                .formatted(target, kind, branch, answer.status())));
    }

    private static HeuristicException heuristic(HeuristicOutcome outcome, BranchId branch) {
        return new HeuristicException(outcome, "Branch %s is %s, according to its service".formatted(branch, outcome));
    }

    private IllegalStateException notEnded(Kind kind, BranchId branch, BranchOutcome outcome) {
        String remedy = outcome == BranchOutcome.UNKNOWN
                ? "Check that every instance of service '%s' uses the database in which the call worked, and that DatabaseRouting.all(), if defined, lists it"
                        .formatted(target)
                : "If this persists, check the log of service '%s'".formatted(target);
        String message = "Branch %s has not ended after %s: its service reports that it is %s. %s"
                .formatted(branch, kind, outcome, remedy);
        return outcome == BranchOutcome.UNFINISHED
                ? new UnfinishedException(message)
                : new IllegalStateException(message);
    }
}
