package io.distlock.txn.messaging;

/**
 * Sends messages if and only if the current transaction commits, even if the process crashes.
 *
 * <pre>{@code
 * @DistributedTransaction
 * public void place(Order order) {
 *     stock.deduct(order.item(), order.quantity());
 *     messages.send(KafkaMessage.of("orders", order.id(), new OrderPlaced(order)));
 * }
 * }</pre>
 *
 * <p>Messages are stored in the database and delivered in the background, at least once. Those with the same destination and key are first
 * delivered in order, also across transactions and instances, unless {@code distlock.txn.messages.ordered} is false. A duplicate can arrive
 * after later messages, so consumers deduplicate by the {@linkplain #MESSAGE_ID_HEADER message id}. Thread-safe.
 */
public interface TransactionalMessages {

    /** The header that carries the message id. The id is the same in every redelivery, so consumers can deduplicate by it. */
    String MESSAGE_ID_HEADER = "distlock-message-id";

    /**
     * Serializes a message and adds it to the current transaction, which is a distributed one or a local database transaction. Does not
     * contact the broker. In a callback that runs after the transaction, such as an after-commit listener, the message is stored at once.
     *
     * @return the message id, at most 100 ASCII characters
     * @throws IllegalArgumentException if the message cannot be serialized, is too large, or has no usable template; it is not added
     * @throws IllegalStateException if there is no transaction that can store it
     */
    String send(OutgoingMessage message);
}
