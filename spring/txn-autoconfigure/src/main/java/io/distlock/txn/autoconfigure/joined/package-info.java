/**
 * Lets the application's own connection pools and transaction managers join distributed transactions, without JTA.
 *
 * <p>No API; everything here may change.
 */
@NullMarked
package io.distlock.txn.autoconfigure.joined;

import org.jspecify.annotations.NullMarked;
