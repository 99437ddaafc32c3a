/**
 * Decision logs in a database of the application.
 *
 * <p>API: {@link DistributedTransactionJdbcAutoConfiguration}; the rest may change.
 */
@NullMarked
package io.distlock.txn.autoconfigure.jdbc;

import org.jspecify.annotations.NullMarked;
