/**
 * Runs annotated methods in distributed transactions.
 *
 * <p>Internal: all of it may change.
 */
@NullMarked
package io.distlock.txn.autoconfigure.interceptor;

import org.jspecify.annotations.NullMarked;
