package io.distlock.txn.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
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
        assertThat(late.update(new Roster(List.of(crashed, paused)), lane -> false))
                .isEmpty();

        assertThat(late.update(new Roster(List.of(crashed)), lane -> false)).containsExactly(LANE);

        assertThat(late.beginRepeat(LANE)).map(StoredMessage::id).contains("2");
    }

    private void deliver(long id) {
        MessageStore.Row row = new MessageStore.Row(id, LANE, MessageStore.State.READY, 0, 10, null);
        late.loaded(row);
        late.delivered(row, new StoredMessage(String.valueOf(id), "test", "t", "orders", Map.of()));
    }
}
