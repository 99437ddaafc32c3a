package io.distlock.txn.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LatePublicationsTests {

    private static final long LANE = 7;
    private static final int SLOT = Lane.slotBit(LANE);

    private final LatePublications late = new LatePublications();

    @Test
    void lastMessageIsRepeatedWhenAFormerOwnerReturnsWhileAnEarlierOneIsStillMissing() {
        Roster.Member crashed = new Roster.Member("crashed", false, SLOT, 0, false);
        Roster.Member paused = new Roster.Member("paused", false, SLOT, 0, false);
        late.tookOver(crashed.id(), SLOT, 2);
        late.tookOver(paused.id(), SLOT, 2);
        deliver(1);
        deliver(2);
        assertThat(late.update(new Roster(List.of(crashed, paused)), 0, lane -> false))
                .isEmpty();

        assertThat(late.update(new Roster(List.of(crashed)), 0, lane -> false)).containsExactly(LANE);

        assertThat(late.beginRepeat(LANE)).map(StoredMessage::id).contains("2");
    }

    @Test
    void lastMessageIsRepeatedThreeTimesAfterAnUnansweredRequest() {
        late.unanswered(LANE, 0);
        deliver(1);
        deliver(2);

        List<Integer> repeated = IntStream.range(0, 1000)
                .filter(second -> !late.update(new Roster(List.of()), TimeUnit.SECONDS.toNanos(second), lane -> false)
                                .isEmpty()
                        && late.beginRepeat(LANE).isPresent())
                .boxed()
                .toList();

        assertThat(repeated).containsExactly(10, 60, 300);
        assertThat(late.slots()).isZero();
    }

    @Test
    void slotWithAnUnansweredRequestCanMoveUntilAMessageIsDelivered() {
        late.unanswered(LANE, 0);
        assertThat(late.slots()).isZero();
        assertThat(late.unansweredSlots()).isEqualTo(SLOT);

        deliver(1);

        assertThat(late.slots()).isEqualTo(SLOT);
    }

    private void deliver(long id) {
        MessageStore.Row row =
                new MessageStore.Row(new MessageStore.RowKey(id, ""), LANE, MessageStore.State.READY, 0, 10, null);
        late.loaded(row);
        late.delivered(row, new StoredMessage(String.valueOf(id), "test", "t", "orders", Map.of()));
    }
}
