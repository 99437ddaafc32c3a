/**
 * Distributed transactions in the form of Spring's transaction managers.
 *
 * <p>API: {@link TransactionInDoubtException}; the rest may change.
 */
@NullMarked
package io.distlock.txn.autoconfigure.manager;

import org.jspecify.annotations.NullMarked;
