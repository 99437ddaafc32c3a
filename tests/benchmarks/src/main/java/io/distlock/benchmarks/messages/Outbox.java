package io.distlock.benchmarks.messages;

/** How a contender stores and delivers events. Implementations are thread-safe. */
interface Outbox {

    /** Stores the event in the current transaction. */
    void publish(OrderPlaced event);

    /** Starts the delivery of stored events, if the library leaves that to the application. */
    default void resume() {}

    /** Returns a query for the rows whose delivery is not recorded yet. */
    String pendingRows();
}
