/**
 * Records the requests of idempotent methods in the application's transactions.
 *
 * <p>Internal: all.
 */
@NullMarked
package io.distlock.txn.idempotency;

import org.jspecify.annotations.NullMarked;
