/**
 * The called side of a transaction across services, for every transport: runs the handler, votes, and runs the after-callbacks once the
 * branch has ended.
 *
 * <p>Internal: all.
 */
@NullMarked
package io.distlock.txn.autoconfigure.incoming;

import org.jspecify.annotations.NullMarked;
