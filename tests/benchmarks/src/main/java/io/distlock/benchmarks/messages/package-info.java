/**
 * A row and a Kafka event in one transaction, with distlock's outbox and with others.
 *
 * <p>Internal: the whole package may change.
 */
@NullMarked
package io.distlock.benchmarks.messages;

import org.jspecify.annotations.NullMarked;
