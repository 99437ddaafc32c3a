package io.distlock.txn.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.messaging.MessageStore.StoredRoster;
import java.lang.reflect.Proxy;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SlotLeaseTests {

    private StoredRoster roster = new StoredRoster(0, "", 0);
    private final SlotLease owner = lease(1);
    private final SlotLease newcomer = lease(2);

    @Test
    void slotThatIsPinnedDuringItsHandoverStaysAndAnotherMoves() throws Exception {
        renew(owner, 0);
        renew(newcomer, 0);
        renew(owner, 0);
        int leaving = Integer.lowestOneBit(~owner.active());
        assertThat(leaving).isNotZero();

        renew(owner, leaving);
        renew(owner, leaving);
        renew(newcomer, 0);

        assertThat(owner.active() & leaving).isEqualTo(leaving);
        assertThat(newcomer.active()).isEqualTo(~owner.active());
        assertThat(Integer.bitCount(newcomer.active())).isEqualTo(Lane.SLOTS / 2);
    }

    @Test
    void standbyCompletesAHandoverThatHasBegun() throws Exception {
        renew(owner, 0);
        renew(newcomer, 0);
        renewInStandby(0);
        renewInStandby(0);
        assertThat(owner.active()).isZero();

        renewInStandby(1);
        renew(newcomer, 0);

        assertThat(Integer.bitCount(newcomer.active())).isEqualTo(Lane.SLOTS);
    }

    private void renewInStandby(int pinned) throws Exception {
        assertThat(owner.renew(0, pinned, 0, 0, true)).isTrue();
    }

    private static void renew(SlotLease lease, int pinned) throws Exception {
        assertThat(lease.renew(0, pinned, 0, 0, false)).isTrue();
    }

    private SlotLease lease(long seed) {
        MessageStore store = (MessageStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {MessageStore.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("roster")) {
                        return roster;
                    }
                    assertThat(method.getName()).isEqualTo("replaceRoster");
                    roster = new StoredRoster(roster.revision() + 1, (String) arguments[1], 0);
                    return true;
                });
        return new SlotLease(store, () -> 0, new SplittableRandom(seed), new StaleReads(() -> 0));
    }
}
