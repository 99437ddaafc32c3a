/**
 * Explains recent rollbacks and doubtful outcomes to operators.
 *
 * <p>Internal: all of it may change.
 */
@NullMarked
package io.distlock.txn.history;

import org.jspecify.annotations.NullMarked;
