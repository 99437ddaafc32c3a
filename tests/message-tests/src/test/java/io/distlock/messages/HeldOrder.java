package io.distlock.messages;

import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.TransactionId;
import io.distlock.txn.engine.ProtocolProbe;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** An order that stops at one point of the protocol, or before the vote of one service, until the test releases it. Thread-safe. */
final class HeldOrder implements ProtocolProbe {

    private final Bookkeeper.Order order;

    /** A {@link Point}, or the name of the service after whose last write the order stops. */
    private final Object stop;

    private final CompletableFuture<TransactionId> begun = new CompletableFuture<>();
    private final CompletableFuture<Void> held = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final CompletableFuture<ReplicatedShop.Response> response = new CompletableFuture<>();
    private volatile @Nullable Thread caller;

    HeldOrder(Bookkeeper.Order order, Point point) {
        this.order = order;
        this.stop = point;
    }

    HeldOrder(Bookkeeper.Order order, String service) {
        this.order = order;
        this.stop = service;
    }

    String id() {
        return order.id();
    }

    /** Places the order on the calling thread, by which its transaction is recognized. */
    void place(ReplicatedShop shop) {
        caller = Thread.currentThread();
        response.complete(shop.place(order));
    }

    @Override
    public void reached(Point reached, TransactionId transaction) {
        if (reached == Point.BEGUN && Thread.currentThread().equals(caller)) {
            begun.complete(transaction);
        } else if (reached.equals(stop) && begun.isDone() && transaction().equals(transaction)) {
            held.complete(null);
            released.join();
        }
    }

    void wrote(String service, Bookkeeper.Order written) {
        if (service.equals(stop) && written.equals(order)) {
            held.complete(null);
            released.join();
        }
    }

    /** Returns false if the order has failed before it got to its point. */
    boolean awaitHeld() {
        await().atMost(TestTimeout.LIMIT).until(() -> held.isDone() || response.isDone());
        return held.isDone();
    }

    TransactionId transaction() {
        return begun.join();
    }

    void release() {
        released.complete(null);
    }

    boolean hasResponse() {
        return response.isDone();
    }

    ReplicatedShop.Response awaitResponse() {
        await().atMost(TestTimeout.LIMIT).until(response::isDone);
        return response.join();
    }
}
