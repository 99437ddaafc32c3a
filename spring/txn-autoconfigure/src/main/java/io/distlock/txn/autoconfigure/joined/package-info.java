/**
 * Lets the application's own connection pools and transaction managers join distributed transactions, without JTA.
 *
 * <p>Internal: all.
 */
@NullMarked
package io.distlock.txn.autoconfigure.joined;

import org.jspecify.annotations.NullMarked;
