/**
 * Shows transactions to operators, and takes their orders.
 *
 * <p>API: {@link DistributedTransactionEndpointAutoConfiguration}; the rest may change.
 */
@NullMarked
package io.distlock.txn.autoconfigure.endpoint;

import org.jspecify.annotations.NullMarked;
