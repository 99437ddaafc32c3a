/**
 * Wires XA resources and JTA into an application.
 *
 * <p>API: {@link DistributedTransactionXaAutoConfiguration}, {@link DistributedTransactionXaJdbcAutoConfiguration}, {@link
 * DistributedTransactionXaJmsAutoConfiguration}, {@link DistributedTransactionXaRequirementsAutoConfiguration}; the rest may change.
 */
@NullMarked
package io.distlock.txn.autoconfigure.xa;

import org.jspecify.annotations.NullMarked;
