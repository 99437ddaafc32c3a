package io.distlock.txn.autoconfigure.endpoint;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.distlock.txn.BranchId;
import io.distlock.txn.Heuristic;
import io.distlock.txn.TransactionId;
import io.distlock.txn.autoconfigure.OutsideText;
import io.distlock.txn.engine.BranchReport;
import io.distlock.txn.engine.TransactionReport;
import io.distlock.txn.messaging.PendingMessages;
import io.distlock.txn.recovery.MissingDecision;
import io.distlock.txn.remote.RemoteParticipant;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.InDoubtBranch;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A transaction as the endpoint shows it, from what this process, its participants and the log know.
 *
 * @param log name of the log, as annotations give it
 * @param name null unless it is open in this process, or one of its latest unconfirmed commits
 * @param state how far the coordinator is; {@code decided}, {@code unconfirmed}, {@code in-doubt} or {@code sending} if it is not of this process
 * @param decision null if none stands in the log
 * @param waitingFor null unless recovery cannot obtain the decision from another service or from a copied log
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record TransactionView(
        String id,
        String log,
        @Nullable String name,
        String state,
        @Nullable Instant since,
        @Nullable Duration age,
        List<Branch> branches,
        @Nullable Decision decision,
        @Nullable String rollbackCause,
        @Nullable String doubt,
        @Nullable WaitingFor waitingFor,
        @JsonUnwrapped @Nullable Origin origin) {

    private static final String PREPARED = "prepared";

    /** Of a kept decision, and of its branches that no process has seen commit. */
    private static final String UNCONFIRMED = "unconfirmed";

    /** Of a transaction that has committed, and of its branches whose messages are not delivered yet. */
    private static final String SENDING = "sending";

    /**
     * One branch.
     *
     * @param target the service that the branch is in; null if it is this one
     * @param state vote or end, as the coordinator or the participant knows it; null if only the decision lists it
     * @param attempts how often it was told the outcome
     * @param lastError of the last call that failed
     * @param preparedFor how long it has been in doubt, as its participant says
     * @param settleable true if an operator can settle it in this service, otherwise null
     * @param arguments recorded values by path; null in a listing
     * @param argumentsNote why the arguments are not shown
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Branch(
            String branch,
            String participant,
            @Nullable String target,
            @Nullable String state,
            @Nullable Integer attempts,
            @Nullable String lastError,
            @Nullable Duration preparedFor,
            @Nullable Boolean settleable,
            @Nullable Map<String, String> arguments,
            @Nullable String argumentsNote,
            @JsonUnwrapped @Nullable Role role) {

        static Branch of(String branch, String participant) {
            String remote = RemoteParticipant.nameOf("");
            String target = participant.startsWith(remote) ? participant.substring(remote.length()) : null;
            return new Branch(branch, participant, target, null, null, null, null, null, null, null, null);
        }

        Branch known(@Nullable String how, @Nullable Integer times, @Nullable String failure) {
            return withProgress(how, times, failure, preparedFor);
        }

        Branch inDoubt(Duration since) {
            String how = state == null || state.equals(UNCONFIRMED) ? PREPARED : state;
            return withProgress(how, attempts, lastError, since);
        }

        private Branch withProgress(
                @Nullable String how, @Nullable Integer times, @Nullable String failure, @Nullable Duration age) {
            return new Branch(
                    branch, participant, target, how, times, failure, age, settleable, arguments, argumentsNote, role);
        }

        Branch asSettleable() {
            return annotated(true, arguments, argumentsNote, role);
        }

        Branch withArguments(@Nullable Map<String, String> values, @Nullable String note) {
            return annotated(settleable, values, note, role);
        }

        Branch with(Role described) {
            return annotated(settleable, arguments, argumentsNote, described);
        }

        private Branch annotated(
                @Nullable Boolean canSettle,
                @Nullable Map<String, String> values,
                @Nullable String note,
                @Nullable Role described) {
            return new Branch(
                    branch,
                    participant,
                    target,
                    state,
                    attempts,
                    lastError,
                    preparedFor,
                    canSettle,
                    values,
                    note,
                    described);
        }

        boolean isPrepared() {
            return PREPARED.equals(state);
        }

        BranchId id(TransactionId transaction) {
            return new BranchId(transaction, branch, participant);
        }
    }

    /**
     * What only the process that began a transaction knows.
     *
     * @param local always true
     * @param localBranch the database that commits together with the decision, and is therefore never prepared
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Origin(boolean local, @Nullable String businessKey, @Nullable Branch localBranch) {}

    /**
     * What a branch stands for. Flags are true or null.
     *
     * @param handler the request of a call that this process made, or the handler in which it prepared the branch
     * @param database the name of a resource of this service
     * @param placeholder whether it has no work of its own, and another branch shows the state of its call
     * @param holdsLocks whether it is prepared in an XA resource or in another service, where it can hold row locks
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Role(
            @Nullable String handler,
            @Nullable String database,
            @Nullable Boolean placeholder,
            @Nullable Boolean holdsLocks) {}

    /**
     * What stands in the log.
     *
     * @param writer who recorded it
     * @param heuristics branches that ended on their own
     */
    record Decision(String outcome, String writer, Instant recordedAt, List<HeuristicBranch> heuristics) {}

    /**
     * What keeps the decision from this service.
     *
     * @param service that owns the log; null if it is the log of this service
     * @param advice cause and remedy
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record WaitingFor(@Nullable String service, String advice) {}

    /** A branch that ended on its own, and how. */
    record HeuristicBranch(String branch, String participant, String outcome, String message, Instant noticedAt) {}

    static TransactionView of(String log, TransactionReport report) {
        return new TransactionView(
                report.id().toString(),
                log,
                report.name(),
                EnumNames.of(report.state()),
                millis(report.since()),
                report.age().truncatedTo(ChronoUnit.MILLIS),
                report.branches().stream().map(TransactionView::branch).toList(),
                null,
                report.rollbackCause().map(OutsideText::of).orElse(null),
                report.doubt().map(OutsideText::of).orElse(null),
                null,
                null);
    }

    static TransactionView of(String log, DecisionRecord record) {
        return empty(record.transaction(), log, record.isUnconfirmed() ? UNCONFIRMED : "decided", null)
                .with(record);
    }

    static TransactionView of(String log, InDoubtBranch branch) {
        return empty(branch.branch().transaction(), log, "in-doubt", null).with(branch);
    }

    /** With the decision, and with those of its branches that were not known. */
    TransactionView with(DecisionRecord record) {
        List<Branch> all = new ArrayList<>(branches);
        record.branches().stream()
                .filter(listed -> !knows(listed.branch()))
                .forEach(listed -> all.add(Branch.of(listed.branch(), listed.participant())));
        Set<String> unconfirmed = record.heuristics().stream()
                .filter(Heuristic::isUnconfirmed)
                .map(note -> note.branch().branch())
                .collect(Collectors.toSet());
        all.replaceAll(
                branch -> unconfirmed.contains(branch.branch()) ? branch.known(UNCONFIRMED, null, null) : branch);
        Decision stands = new Decision(
                EnumNames.of(record.decision()),
                record.writer(),
                millis(record.recordedAt()),
                record.heuristics().stream()
                        .filter(note -> !note.isUnconfirmed())
                        .map(TransactionView::heuristic)
                        .toList());
        return new TransactionView(
                id, log, name, state, since, age, all, stands, rollbackCause, doubt, waitingFor, origin);
    }

    /** With what a participant says of its branch. */
    TransactionView with(InDoubtBranch doubtful) {
        List<Branch> all = new ArrayList<>(branches);
        Duration preparedFor = doubtful.age().truncatedTo(ChronoUnit.MILLIS);
        String branch = doubtful.branch().branch();
        if (knows(branch)) {
            all.replaceAll(known -> known.branch().equals(branch) ? known.inDoubt(preparedFor) : known);
        } else {
            all.add(Branch.of(branch, doubtful.branch().participant()).inDoubt(preparedFor));
        }
        return withBranches(all);
    }

    static TransactionView of(String log, PendingMessages.Pending messages) {
        Duration age = messages.age().truncatedTo(ChronoUnit.MILLIS);
        return empty(messages.branch().transaction(), log, SENDING, age).with(messages);
    }

    /** With a branch that has committed, but whose messages the broker does not have yet. */
    TransactionView with(PendingMessages.Pending messages) {
        BranchId branch = messages.branch();
        List<Branch> all = new ArrayList<>(branches);
        all.removeIf(known -> known.branch().equals(branch.branch()));
        all.add(Branch.of(branch.branch(), branch.participant())
                .known(
                        SENDING,
                        messages.attempts(),
                        messages.lastError().map(OutsideText::of).orElse(null))
                .asSettleable());
        return withBranches(all);
    }

    TransactionView mapBranches(UnaryOperator<Branch> change) {
        return withBranches(branches.stream().map(change).toList());
    }

    private TransactionView withBranches(List<Branch> all) {
        return new TransactionView(
                id, log, name, state, since, age, all, decision, rollbackCause, doubt, waitingFor, origin);
    }

    TransactionView with(@Nullable String knownName, Origin known) {
        return new TransactionView(
                id, log, knownName, state, since, age, branches, decision, rollbackCause, doubt, waitingFor, known);
    }

    @Nullable
    String key() {
        return origin == null ? null : origin.businessKey();
    }

    boolean isUnconfirmed() {
        return state.equals(UNCONFIRMED);
    }

    boolean holdsLocks() {
        return branches.stream()
                .anyMatch(branch -> branch.role() != null && branch.role().holdsLocks() != null);
    }

    TransactionView with(MissingDecision cause) {
        WaitingFor waiting = new WaitingFor(cause.service().orElse(null), cause.advice());
        return new TransactionView(
                id, log, name, state, since, age, branches, decision, rollbackCause, doubt, waiting, origin);
    }

    /** Whether branches are prepared, and neither a coordinator in this process nor a decision is known. */
    boolean lacksDecision() {
        return state.equals("in-doubt") && decision == null;
    }

    private static TransactionView empty(TransactionId id, String log, String state, @Nullable Duration age) {
        return new TransactionView(id.toString(), log, null, state, null, age, List.of(), null, null, null, null, null);
    }

    private boolean knows(String branch) {
        return branches.stream().anyMatch(known -> known.branch().equals(branch));
    }

    private static Branch branch(BranchReport report) {
        return Branch.of(report.branch().branch(), report.branch().participant())
                .known(
                        EnumNames.of(report.progress()),
                        report.attempts(),
                        report.lastFailure().map(OutsideText::of).orElse(null));
    }

    private static HeuristicBranch heuristic(Heuristic heuristic) {
        return new HeuristicBranch(
                heuristic.branch().branch(),
                heuristic.branch().participant(),
                EnumNames.of(heuristic.outcome()),
                OutsideText.of(heuristic.message()),
                millis(heuristic.noticedAt()));
    }

    private static Instant millis(Instant instant) {
        return instant.truncatedTo(ChronoUnit.MILLIS);
    }
}
