/**
 * Transactional messages through the application's Kafka, RabbitMQ and RocketMQ templates.
 *
 * <p>API: {@link TransactionalMessagesAutoConfiguration}; the rest may change.
 */
@NullMarked
package io.distlock.txn.autoconfigure.messaging;

import org.jspecify.annotations.NullMarked;
