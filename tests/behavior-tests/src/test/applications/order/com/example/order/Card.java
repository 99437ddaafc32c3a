package com.example.order;

import com.example.probe.Events;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.Fence;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** A participant whose effect is outside the database, which it only reads. */
@Component
@TccParticipant(name = "card", fence = Fence.INTENT)
class Card {

    private final Purchases purchases;

    Card(Purchases purchases) {
        this.purchases = purchases;
    }

    @Try
    @Transactional
    public void authorize(long id) {
        Events.add("callback", "authorize " + id + ", purchased: " + purchases.existsById(id));
    }

    @Confirm
    public void capture(long id) {
        Events.add("callback", "capture " + id);
    }

    @Cancel
    public void release(long id) {
        Events.add("callback", "release " + id);
    }
}
