/**
 * Wires distributed transactions into an application: settings, decision logs, engines and their life cycle.
 *
 * <p>API: {@link DistributedTransactionAutoConfiguration}, {@link DecisionLogFactory}, {@link TransactionEngineCustomizer}, {@link
 * RunningEngine}; the rest may change.
 */
@NullMarked
package io.distlock.txn.autoconfigure;

import org.jspecify.annotations.NullMarked;
