/**
 * Finishes what coordinators left behind: decisions of the dead, branches in doubt, orders of an operator.
 *
 * <p>API: every public type.
 */
@NullMarked
package io.distlock.txn.recovery;

import org.jspecify.annotations.NullMarked;
