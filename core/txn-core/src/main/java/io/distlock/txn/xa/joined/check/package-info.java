/**
 * The checks of statements on joined connections. {@link io.distlock.txn.xa.joined.check.StatementChecks} lists them.
 *
 * <p>Internal: all of it may change.
 */
@NullMarked
package io.distlock.txn.xa.joined.check;

import org.jspecify.annotations.NullMarked;
