/**
 * Circuit breakers of the application around beginning transactions.
 *
 * <p>API: {@link DistributedTransactionCircuitBreakerAutoConfiguration}; the rest may change.
 */
@NullMarked
package io.distlock.txn.autoconfigure.resilience;

import org.jspecify.annotations.NullMarked;
