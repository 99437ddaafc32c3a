package io.distlock.txn.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Ordered messages while a destination fails, for one instance or for all. */
@Tag("database")
class RelayOutageIT extends RelayFixture {

    private static final List<String> INVOICES = values("invoice", 100);
    private static final List<String> ORDERS = values("order", 100);

    @Test
    void instanceThatLacksATemplateLeavesItsKeysToAnother() throws Exception {
        Instance old = new Instance(true);
        Instance canary = new Instance(true);
        old.missingTemplates.add("billing");
        work(old, canary);

        canary.commitThrough("billing", INVOICES);
        work(old, canary);
        ageRows();
        work(old, canary);

        assertThat(published).containsExactlyInAnyOrderElementsOf(INVOICES);
    }

    @Test
    void instancesTakeTurnsUntilOneCanDeliver() throws Exception {
        Instance one = new Instance(true, Duration.ofSeconds(1));
        Instance other = new Instance(true, Duration.ofSeconds(1));
        Stream.of(one, other).forEach(instance -> instance.missingTemplates.add("billing"));
        work(one, other);
        one.commitThrough("billing", INVOICES);
        work(one, other);
        one.commitThrough("t", ORDERS);
        work(one, other);
        assertThat(published).containsExactlyInAnyOrderElementsOf(ORDERS);
        published.clear();

        one.missingTemplates.clear();
        for (int round = 0; round < 20 && published.size() < INVOICES.size(); round++) {
            ageRows();
            work(one, other);
        }

        assertThat(published).containsExactlyInAnyOrderElementsOf(INVOICES);
    }

    @Test
    void unansweredMessagesDoNotSuspendOtherKeysWhenAnInstanceJoins() throws Exception {
        Instance one = new Instance(true);
        silentTemplate = "mirror";
        one.commitThrough("mirror", INVOICES);
        one.work();
        Instance other = new Instance(true);
        work(other, one);

        one.commitThrough("t", ORDERS);
        work(one, other);

        assertThat(published).containsExactlyInAnyOrderElementsOf(ORDERS);
    }

    @Test
    void standbyHandsOverTheSlotsOfUnansweredMessages() throws Exception {
        Instance one = new Instance(true);
        silentTemplate = "billing";
        one.commitThrough("billing", INVOICES);
        one.work();
        silentTemplate = "";
        Instance other = new Instance(true);
        work(other, one);

        one.missingTemplates.add("billing");
        one.commitThrough("billing", values("failing", 20));
        work(one, other);
        work(one, other);

        assertThat(published).containsAll(INVOICES);
        assertThat(Roster.parse(other.tables.messages().roster().text()).lost())
                .as("an owner whose messages may arrive late")
                .isNotEmpty();
    }

    @Test
    void rejectedMessagesMoveNoSlot() throws Exception {
        Instance one = new Instance(true);
        Instance other = new Instance(true);
        work(one, other);
        rejected.addAll(INVOICES);

        one.commitThrough("billing", INVOICES);
        work(one, other);

        assertThat(count("distlock_txn_message WHERE attempts > 0")).isEqualTo(INVOICES.size());
        assertThat(count("distlock_txn_relay WHERE members LIKE '%standby%'")).isZero();
    }

    @Test
    void firstDeliveryAfterAnOutageEndsTheBackoffOfAllKeys() throws Exception {
        Instance one = new Instance(true);
        one.missingTemplates.add("billing");
        one.commitThrough("billing", INVOICES);
        one.work();

        one.missingTemplates.clear();
        one.commitThrough("billing", List.of("later"));
        one.work();

        assertThat(published).containsAll(INVOICES);
    }

    @Test
    void rejectedMessageKeepsItsBackoffWhileOthersAreDelivered() throws Exception {
        Instance one = new Instance(true);
        one.commit("b0");
        one.work();
        rejected.add("a1");
        one.commit("a1");

        for (String value : values("c", 3)) {
            one.work();
            one.commit(value);
        }

        assertThat(count("distlock_txn_message WHERE attempts = 1")).isOne();
    }

    @Test
    void deletedRowThatIsReadAgainWarnsOfAReplica() throws Exception {
        Instance one = new Instance(true);
        one.commit("a1");
        execute("CREATE TABLE replica AS SELECT * FROM distlock_txn_message");
        one.work();
        execute("INSERT INTO distlock_txn_message SELECT * FROM replica");
        execute("DROP TABLE replica");

        assertThat(logOf(one::work)).contains("WARN", "replica", "distlock.txn.messages.data-source");
    }

    @Test
    void outdatedLeaseWarnsOfAReplica() {
        Instance one = new Instance(true);
        assertThat(logOf(one::work)).isEmpty();

        execute("UPDATE distlock_txn_relay SET revision = 1");

        assertThat(logOf(one::work)).contains("WARN", "replica", "distlock.txn.messages.data-source");
    }

    private static void work(Instance one, Instance other) {
        List.of(one, other, one, other).forEach(Instance::work);
    }

    private static String logOf(Runnable work) {
        PrintStream before = System.err;
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        System.setErr(new PrintStream(log, true, UTF_8));
        try {
            work.run();
        } finally {
            System.setErr(before);
        }
        return log.toString(UTF_8);
    }
}
