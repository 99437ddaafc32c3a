package io.distlock.txn.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The database loses its latest commits while their messages are in flight. */
@Tag("database")
class RelayFailoverIT extends RelayFixture {

    @Test
    void acknowledgementOfALostRowDoesNotDeleteTheRowThatReusesItsId() throws Exception {
        Instance one = new Instance(true);
        replaceInFlight(one);

        unanswered.get("a-lost").complete(null);
        one.work();

        assertThat(published).containsExactly("a-lost", "a-new");
        assertThat(count("distlock_txn_message")).isZero();
    }

    @Test
    void failureOfALostRowDoesNotPostponeTheRowThatReusesItsId() throws Exception {
        Instance one = new Instance(true);
        replaceInFlight(one);

        unanswered.get("a-lost").completeExceptionally(new IllegalStateException("rejected"));
        one.work();

        assertThat(published).containsExactly("a-lost", "a-new");
    }

    private void replaceInFlight(Instance instance) throws Exception {
        answers = false;
        instance.commit("a-lost");
        instance.work();
        assertThat(published).isEqualTo(List.of("a-lost"));
        long id = instance.tables.messages().lastId().orElseThrow();
        execute("DELETE FROM distlock_txn_message");
        instance.commit("a-new");
        execute("UPDATE distlock_txn_message SET id = " + id);
        answers = true;
    }
}
