/**
 * What the decision logs share: the form of a record, and the handling of arguments, listeners and batches. Each log is a package below.
 *
 * <p>Internal: all of it may change.
 */
@NullMarked
package io.distlock.txn.log;

import org.jspecify.annotations.NullMarked;
