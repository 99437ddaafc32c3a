/**
 * Makes try/confirm/cancel beans participants of distributed transactions.
 *
 * <p>API: {@link DistributedTransactionTccAutoConfiguration}; the rest may change.
 */
@NullMarked
package io.distlock.txn.autoconfigure.tcc;

import org.jspecify.annotations.NullMarked;
