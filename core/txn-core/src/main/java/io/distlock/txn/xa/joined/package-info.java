/**
 * Connections of an application's ordinary pools as XA branches, with its local transactions as savepoints.
 *
 * <p>Internal: all.
 */
@NullMarked
package io.distlock.txn.xa.joined;

import org.jspecify.annotations.NullMarked;
