/**
 * Finds the calls of one transaction that depend on each other's writes, which they cannot see.
 *
 * <p>Internal: all of it may change.
 */
@NullMarked
package io.distlock.txn.conflict;

import org.jspecify.annotations.NullMarked;
