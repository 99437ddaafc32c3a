package io.distlock.txn.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.catalog.MessageProblem;
import io.distlock.txn.BranchId;
import io.distlock.txn.Transaction;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.HeuristicException;
import io.distlock.txn.spi.Vote;
import io.distlock.txn.tcc.BranchTable;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stored messages and their delivery. */
@Tag("database")
class MessageRelayIT extends RelayFixture {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void commitIsAcknowledgedBeforeDeliveryWhichKeepsTheOrder(boolean ordered) throws Exception {
        Instance one = new Instance(ordered);
        Transaction transaction = one.begin("a1", "a2", "a3");

        transaction.commit();

        assertThat(transaction.completion().toCompletableFuture()).isDone();
        assertThat(published).isEmpty();
        assertThat(one.participant.status(branchOf(transaction))).isEqualTo(BranchStatus.COMMITTED);
        assertThat(one.participant.inDoubt(10)).isEmpty();
        one.work();
        assertThat(published).containsExactly("a1", "a2", "a3");
        assertThat(one.participant.pending(10)).isEmpty();
        assertThat(one.participant.status(branchOf(transaction))).isEqualTo(BranchStatus.COMMITTED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void preparedMessagesFollowTheDecisionOnAnyInstance(boolean ordered) throws Exception {
        Instance one = new Instance(ordered);
        Instance other = new Instance(ordered);
        BranchId committed = branchOf(one.begin("a1"));
        BranchId rolledBack = branchOf(one.begin("b1"));
        assertThat(one.participant.prepare(committed)).isEqualTo(Vote.PREPARED);
        assertThat(one.participant.prepare(rolledBack)).isEqualTo(Vote.PREPARED);
        ageRows();
        other.work();
        assertThat(published).isEmpty();

        other.participant.commit(committed);
        other.participant.commit(committed);
        other.participant.rollback(rolledBack);
        other.work();

        assertThat(published).containsExactly("a1");
        assertThat(count("distlock_txn_message")).isZero();
        assertThatThrownBy(() -> one.participant.commit(rolledBack)).isInstanceOf(HeuristicException.class);
        assertThatThrownBy(() -> one.participant.rollback(committed)).isInstanceOf(HeuristicException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rollbackThatOvertakesThePrepareWins(boolean ordered) throws Exception {
        Instance one = new Instance(ordered);
        BranchId branch = branchOf(one.begin("a1"));

        new Instance(ordered).participant.rollback(branch);

        assertThat(one.participant.prepare(branch)).isEqualTo(Vote.ROLLBACK);
        assertThat(count("distlock_txn_message")).isZero();
    }

    @Test
    void undecidedMessageHoldsBackOnlyItsKey() throws Exception {
        Instance one = new Instance(true);
        BranchId undecided = branchOf(one.begin("a1"));
        assertThat(one.participant.prepare(undecided)).isEqualTo(Vote.PREPARED);
        one.commit("a2", "b1");
        one.work();
        assertThat(published).containsExactly("b1");

        one.participant.commit(undecided);
        one.work();

        assertThat(published).containsExactly("b1", "a1", "a2");
    }

    @Test
    void messagesThatWereWrittenBeforeTheVoteCanStillBeWithdrawnOrRolledBack() {
        Instance one = new Instance(true);
        Transaction committed = one.begin("a1");
        MessageBranch branch = one.participant.branchOf(committed);
        String withdrawn = branch.add(id -> message(id, "a2"));
        branch.write();
        branch.withdraw(withdrawn);
        branch.add(id -> message(id, "a3"));
        Transaction rolledBack = one.begin("a4");
        one.participant.branchOf(rolledBack).write();

        committed.commit();
        rolledBack.rollback();
        one.work();

        assertThat(published).containsExactly("a1", "a3");
        assertThat(count("distlock_txn_message")).isZero();
    }

    @Test
    void withoutOrderAFailingMessageDelaysOnlyItsKeyInItsCall() throws Exception {
        Instance one = new Instance(false);
        rejected.add("a1");
        one.commit("a1", "a2", "b1");
        one.commit("a3");
        one.work();
        assertThat(published).containsExactly("b1", "a3");

        rejected.clear();
        ageRows();
        one.work();

        assertThat(published).containsExactly("b1", "a3", "a1", "a2");
        assertThat(count("distlock_txn_branch")).isZero();
    }

    @Test
    void withoutOrderAnUndecidedMessageDelaysNoOther() throws Exception {
        Instance one = new Instance(false);
        assertThat(one.participant.prepare(branchOf(one.begin("a1")))).isEqualTo(Vote.PREPARED);
        one.commit("a2");

        one.work();

        assertThat(published).containsExactly("a2");
    }

    @Test
    void abortedMessageIsSentAgainWithoutBackoff() throws Exception {
        Instance one = new Instance(true);
        answers = false;
        one.commit("a1", "a2");
        one.work();

        answers = true;
        unanswered.forEach((value, result) -> {
            if (value.equals("a1")) {
                result.complete(null);
            } else {
                result.completeExceptionally(new CancellationException());
            }
        });
        one.work();

        assertThat(published).containsExactly("a1", "a2", "a2");
        assertThat(count("distlock_txn_message")).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void templatesWithTheSameDestinationAndKeyDoNotDelayEachOther(boolean ordered) throws Exception {
        Instance one = new Instance(ordered);
        silentTemplate = "mirror";
        one.commitThrough("mirror", List.of("a"));
        one.commit("a1");

        one.work();

        assertThat(published).containsExactly("a1");
    }

    @Test
    void deliveryContinuesAfterAnError() throws Exception {
        Instance one = new Instance(true);
        fatal.add("b1");
        one.commit("b1");
        one.work();

        execute("UPDATE distlock_txn_relay SET members = REPLACE(members, 'live', 'lost')"); // the lease of the failed
        // run expires
        one.commit("b2");
        one.work();
        one.work();

        assertThat(published).startsWith("b1", "b2");
        assertThat(count("distlock_txn_message")).isZero();
    }

    @Test
    void failingMessageDelaysOnlyItsKeyHoweverManyWaitBehindIt() throws Exception {
        Instance one = new Instance(true);
        rejected.add("a0");
        List<String> blocked = values("a", 1200);
        one.commit(blocked.toArray(String[]::new));
        one.commit("b1", "c1", "d1", "e1");
        one.work();

        assertThat(published).containsExactlyInAnyOrder("b1", "c1", "d1", "e1");
        assertThat(one.participant.pending(10)).singleElement().satisfies(pending -> {
            assertThat(pending.attempts()).isBetween(1, 2);
            assertThat(pending.lastError().orElseThrow()).contains("for 'orders' on shop@host-1:7", "rejected");
        });

        published.clear();
        rejected.clear();
        ageRows();
        one.work();
        assertThat(published).isEqualTo(blocked);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void messagesOfManyKeysAndOfOneKeyAreInFlightTogether(boolean ordered) throws Exception {
        Instance one = new Instance(ordered);
        answers = false;
        for (char key = 'a'; key <= 'z'; key++) {
            one.commit(key + "1");
            one.commit(key + "2");
        }

        one.work();

        assertThat(unanswered).hasSize(52);
    }

    @Test
    void rowThatCommitsAfterALaterOneIsDelivered() throws Exception {
        Instance one = new Instance(true);
        try (Connection slow = pool.getConnection()) {
            slow.setAutoCommit(false);
            var unused = one.write(slow, "a1");
            one.commit("b1");
            one.work();
            slow.commit();
        }

        one.commit("a2");
        one.work();

        assertThat(published).containsExactly("b1", "a1", "a2");
    }

    @Test
    void backlogIsLoadedOnlyAsFarAsTheBrokerAcknowledgesIt() throws Exception {
        Instance one = new Instance(true);
        answers = false;
        one.commitThrough("t", values("v", 12_000));

        one.work();
        assertThat(unanswered.size()).isBetween(1000, 6000);

        answers = true;
        unanswered.values().forEach(result -> result.complete(null));
        one.work();
        assertThat(published).hasSize(12_000);
        assertThat(count("distlock_txn_message")).isZero();
    }

    @Test
    void instancesShareTheKeysAndTakeOverWhenALeaseEnds() throws Exception {
        Instance one = new Instance(true);
        Instance other = new Instance(true);
        List.of(one, other, one, other).forEach(Instance::work);
        String[] values = IntStream.rangeClosed('a', 'z')
                .mapToObj(key -> (char) key + "1")
                .toArray(String[]::new);
        other.commit(values);

        other.work();
        assertThat(published.size()).isBetween(1, 25);

        MessageStore.StoredRoster roster = other.tables.messages().roster();
        String expired = roster.text().replaceFirst("[0-9]+\n", (roster.nowMillis() - 1) + "\n");
        assertThat(other.tables.messages().replaceRoster(roster.revision(), expired))
                .isTrue();
        other.work();
        assertThat(published).containsExactlyInAnyOrder(values);
    }

    @Test
    void formerOwnerCannotDeleteRows() throws Exception {
        Instance one = new Instance(true);
        one.commit("a1");

        MessageTable table = one.tables.messages();
        List<MessageStore.Row> rows =
                table.rows(List.of(table.scan(-1, 1).get(0).lane()), 1);

        table.delete(List.of(rows.get(0).key()), "0123456789abcdef");

        assertThat(count("distlock_txn_message")).isOne();
    }

    @Test
    void rowsOfFormatOneGoFirst() throws Exception {
        commitInFormatOne(1, "a1", "b1");
        commitInFormatOne(2, "a2", "a3");
        Instance upgraded = new Instance(true);
        upgraded.commit("a4", "b2");
        rejected.add("b1");

        upgraded.work();

        assertThat(published).containsExactly("a1", "a2", "a3", "a4");
        assertThat(count("distlock_txn_branch")).isZero();
    }

    @Test
    void rowsOfFormatOneAreDeliveredWithoutOrderToo() {
        commitInFormatOne(1, "a1", "a2");

        new Instance(false).work();

        assertThat(published).containsExactly("a1", "a2");
    }

    /** Such an instance changes only the row of the branch. */
    @Test
    void branchThatAnInstanceOfFormatOneHasCommittedIsDelivered() throws Exception {
        Instance one = new Instance(true);
        assertThat(one.participant.prepare(branchOf(one.begin("a1")))).isEqualTo(Vote.PREPARED);
        one.commit("a2");
        execute("UPDATE distlock_txn_branch SET state = 'SENDING'");

        one.work();

        assertThat(published).containsExactly("a1", "a2");
        assertThat(count("distlock_txn_branch WHERE state = 'CONFIRMED'")).isOne();
    }

    @Test
    void branchThatAnInstanceOfFormatOneHasRolledBackFreesItsKey() throws Exception {
        Instance one = new Instance(true);
        assertThat(one.participant.prepare(branchOf(one.begin("a1")))).isEqualTo(Vote.PREPARED);
        one.commit("a2");
        execute("UPDATE distlock_txn_branch SET state = 'CANCELLED', arguments = ''");
        assertThat(one.participant.prepare(branchOf(one.begin("b1")))).isEqualTo(Vote.PREPARED);

        one.relay.monitor();
        one.work();

        assertThat(published).containsExactly("a2");
        assertThat(count("distlock_txn_message")).isOne();
    }

    @Test
    void orderedRowsAreDeliveredWhenOrderIsSwitchedOff() throws Exception {
        Instance ordered = new Instance(true);
        ordered.commit("a1");
        BranchId prepared = branchOf(ordered.begin("a2"));
        assertThat(ordered.participant.prepare(prepared)).isEqualTo(Vote.PREPARED);
        Instance plain = new Instance(false);

        plain.participant.commit(prepared);
        plain.relay.monitor();
        plain.work();

        assertThat(published).containsExactly("a1", "a2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deliveredMessagesOfAPlainTransactionLeaveNoRow(boolean ordered) throws Exception {
        Instance one = new Instance(ordered);
        one.commit("a1");

        one.work();

        assertThat(count("distlock_txn_branch") + count("distlock_txn_message")).isZero();
    }

    @Test
    void cleanupKeepsUndeliveredMessagesOfFormatOne() throws Exception {
        commitInFormatOne(1, "a1");

        assertThat(new BranchTable(transactions).purge(Duration.ofDays(1), 10)).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void settledMessagesAreNotDelivered(boolean ordered) throws Exception {
        Instance one = new Instance(ordered);
        Transaction transaction = one.begin("a1");
        transaction.commit();
        BranchId branch = branchOf(transaction);
        assertThat(one.participant.arguments(branch)).containsEntry("messages[0].destination", "orders");
        assertThat(one.participant.pendingOf(transaction.id())).hasSize(1);

        assertThat(one.participant.settle(branch, Decision.ABORT, "no")).isFalse();
        assertThat(one.participant.settle(branch, Decision.COMMIT, "obsolete")).isTrue();

        one.work();
        assertThat(published).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void largestMessageIsStoredWithAnyError(boolean ordered) {
        Instance one = new Instance(ordered);
        String largest = "a".repeat(MessageLines.LENGTH_MAX - 200);
        Transaction transaction = one.begin(largest);
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> one.participant.branchOf(transaction).add(id -> message(id, largest + "a".repeat(200))))
                .withMessageEndingWith(MessageProblem.TOO_LARGE.tag());
        rejected.add(largest);

        transaction.commit();
        one.work();
        rejected.clear();
        ageRows();
        one.work();

        assertThat(published).containsExactly(largest);
    }
}
