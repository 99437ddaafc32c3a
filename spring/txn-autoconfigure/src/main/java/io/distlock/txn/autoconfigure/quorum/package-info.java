/**
 * Decision logs in registers that a majority of servers agrees on.
 *
 * <p>API: {@link DistributedTransactionQuorumAutoConfiguration}; the rest may change.
 */
@NullMarked
package io.distlock.txn.autoconfigure.quorum;

import org.jspecify.annotations.NullMarked;
