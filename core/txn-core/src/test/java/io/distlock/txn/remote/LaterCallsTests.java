package io.distlock.txn.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.Transaction;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LaterCallsTests {

    private final Services services = new Services();
    private final LaterCalls laterCalls =
            new LaterCalls(services.clocks.runtime(Clocks.KEYS, 1), RemoteOptions.of("payment"));
    private final Transaction order = services.begin();

    @AfterEach
    void stop() {
        services.close();
    }

    @Test
    void callsAreLaterOnceOneHasWritten() {
        assertThat(List.of(pay(order, false), pay(order, true), pay(order, false), pay(order, true)))
                .containsExactly(false, false, true, true);
    }

    @Test
    void workInAnotherServiceDoesNotMakeACallLater() {
        services.call(order, "inventory", services.inventory, Services::reserve);

        assertThat(List.of(pay(order, true), pay(order, true))).containsExactly(false, true);
    }

    @Test
    void callsThroughAnotherServiceCount() {
        List<Boolean> later = new ArrayList<>();

        services.call(
                order,
                "inventory",
                services.inventory,
                inner -> later.addAll(List.of(pay(inner, true), pay(inner, true))));
        services.call(order, "inventory", services.otherInventory, inner -> later.add(pay(inner, true)));
        later.add(pay(order, true));

        assertThat(later).containsExactly(false, true, true, true);
    }

    /** Makes a call, and returns whether it was a later one. */
    private boolean pay(Transaction transaction, boolean writes) {
        OutgoingCall call = services.outgoing.open(transaction, "payment");
        boolean isLater = laterCalls.include(List.of(call.header()));
        call.answered(
                List.of(Services.deliver(call, services.payment, work -> {
                    if (writes) {
                        work.enlist("ledger");
                    }
                })),
                List.of(),
                () -> "it responded");
        return isLater;
    }
}
