package io.distlock.txn.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.tcc.OutboxTable.Backlog;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What messages cost the database, and how long they wait for the relay. */
@Tag("database")
class RelayLoadIT extends RelayFixture {

    private static final List<String> ORDERS = values("order-", 200);

    @Test
    void commitIsDeliveredAtOnceAtTwoHundredASecond() throws Exception {
        Instance one = new Instance(true);
        one.work();
        one.commitThrough("t", values("burst-", 4));
        var unused = one.run.step();

        for (String value : ORDERS) {
            one.nanos += Duration.ofMillis(5).toNanos();
            one.commitThrough("t", List.of(value));
            unused = one.run.step();

            assertThat(published).endsWith(value);
        }
    }

    @Test
    void commitsShareAQueryAtAThousandASecond() throws Exception {
        Instance one = new Instance(true);
        one.work();
        Set<Integer> deliveredCounts = new HashSet<>();

        for (String value : values("order-", 400)) {
            one.nanos += Duration.ofMillis(1).toNanos();
            one.commitThrough("t", List.of(value));
            var unused = one.run.step();
            deliveredCounts.add(published.size());
        }

        assertThat(deliveredCounts).as("one for each query").hasSizeBetween(20, 60);
    }

    @Test
    void rejectedMessagesAreNoOutage() throws Exception {
        Instance one = new Instance(true);
        rejected.addAll(ORDERS);
        commitEach(one, "t", ORDERS);
        commitEach(one, "t", List.of("valid"));

        one.work();

        assertThat(published).containsExactly("valid");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void backlogIsCountedUpToALimit(boolean isCurrentFormat) throws Exception {
        Instance one = new Instance(true);
        if (isCurrentFormat) {
            one.commit("a");
        } else {
            commitInFormatOne(1, "a");
        }
        one.relay.monitor();
        assertThat(one.relay.backlog()).returns(1L, Backlog::size).returns(false, Backlog::isCapped);

        for (int doubling = 0; doubling < 14; doubling++) {
            execute(
                    isCurrentFormat
                            ? """
                      INSERT INTO distlock_txn_message (lane, backdated, participant, transaction_id, branch, held, content_length, content, created_at)
                      SELECT lane, backdated, participant, transaction_id, branch, held, content_length, content, created_at FROM distlock_txn_message"""
                            : """
                      INSERT INTO distlock_txn_branch (transaction_id, branch, participant, state, arguments, created_at, updated_at)
                      SELECT transaction_id, CONCAT(branch, '%x'), participant, state, arguments, created_at, updated_at FROM distlock_txn_branch"""
                                    .formatted(doubling));
        }
        one.relay.monitor();

        assertThat(one.relay.backlog())
                .returns((long) Backlog.COUNTED_MAX, Backlog::size)
                .returns(true, Backlog::isCapped);
    }

    private static void commitEach(Instance instance, String template, List<String> values) throws Exception {
        for (String value : values) {
            instance.commitThrough(template, List.of(value));
        }
    }
}
