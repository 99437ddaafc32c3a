package io.distlock.sameness;

import java.util.List;

/** Observes the steps of a request. By default, it does not interfere. */
interface Observer {

    Observer NONE = new Observer() {};

    /** Runs the call of a method that has a lock, or would have one. */
    default void locked(Form form, List<Object> arguments, Runnable call) {
        call.run();
    }

    /** A query, a load by ID or a lazy load has returned these entities or proxies. */
    default void read(Iterable<?> entities) {}

    /** Hibernate is about to update or delete the entity's row. */
    default void writes(Object entity) {}

    default void transactionBegun() {}

    default void usesTable() {}
}
