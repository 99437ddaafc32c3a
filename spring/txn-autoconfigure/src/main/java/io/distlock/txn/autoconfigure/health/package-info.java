/**
 * Shows the health of decision logs and recovery.
 *
 * <p>API: {@link DistributedTransactionHealthContributorAutoConfiguration}; the rest may change.
 */
@NullMarked
package io.distlock.txn.autoconfigure.health;

import org.jspecify.annotations.NullMarked;
