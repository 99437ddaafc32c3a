package io.distlock.txn.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.LoggedProblems;
import io.distlock.txn.tcc.OutboxTable;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages that are pending under another application name. */
@Tag("database")
class RenamedApplicationIT extends RelayFixture {

    @RegisterExtension
    final LoggedProblems logged = new LoggedProblems();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void formerNameIsReported(boolean stillOrdered) throws Exception {
        Instance former = new Instance(true);
        former.commit("a1", "b1");
        former.commit("a2");

        monitorAs("messages:renamed", stillOrdered);

        assertThat(warnings()).singleElement().asString().contains("2 open branches wait for participant 'messages'");
        former.work();
        assertThat(published).containsExactlyInAnyOrder("a1", "a2", "b1");
    }

    @Test
    void otherNameIsReportedOnlyOnceItsRelayIsGone() throws Exception {
        Instance other = new Instance(true);
        other.work();
        other.commit("a1");
        MessageStore.StoredRoster roster = other.tables.messages().roster();
        Roster.Member member = Roster.parse(roster.text()).live().get(0);

        setLease(member, roster.nowMillis() + TestTimeout.NEVER.toMillis());
        monitorAs("messages:neighbor", true);
        assertThat(warnings()).isEmpty();

        setLease(member, roster.nowMillis() - 1);
        monitorAs("messages:neighbor", true);
        assertThat(warnings()).hasSize(1);
    }

    @Test
    void ownMessagesAreNotReported() throws Exception {
        new Instance(true).commit("a1");

        monitorAs("messages", true);

        assertThat(warnings()).isEmpty();
    }

    private void monitorAs(String participant, boolean ordered) {
        MessageTables tables = new MessageTables(
                new OutboxTable(participant, transactions, TestTimeout.LIMIT),
                new MessageTable(participant, transactions, TestTimeout.LIMIT, ordered));
        new MessageRelay("shop@host-2:7", tables, message -> {}, RETRY_INTERVAL, () -> 0, random).monitor();
    }

    private static void setLease(Roster.Member member, long untilMillis) {
        Roster roster = new Roster(List.of(new Roster.Member(member.id(), true, member.slots(), untilMillis, false)));
        execute("UPDATE distlock_txn_relay SET members = '%s'".formatted(roster.text()));
    }

    private List<String> warnings() {
        return logged.of(TccProblem.UNKNOWN_PARTICIPANT);
    }
}
