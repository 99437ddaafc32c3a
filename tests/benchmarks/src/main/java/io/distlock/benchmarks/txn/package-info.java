/**
 * Transfers between two databases (with distlock, with Narayana and by hand), and the cost of distlock for a local transaction.
 *
 * <p>Internal: the whole package may change.
 */
@NullMarked
package io.distlock.benchmarks.txn;

import org.jspecify.annotations.NullMarked;
