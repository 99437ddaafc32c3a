/**
 * Meters and traces transactions.
 *
 * <p>API: {@link DistributedTransactionMetricsAutoConfiguration}, {@link DistributedTransactionObservationAutoConfiguration}; the rest
 * may change.
 */
@NullMarked
package io.distlock.txn.autoconfigure.observe;

import org.jspecify.annotations.NullMarked;
