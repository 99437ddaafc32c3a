/**
 * Puts the manager, and the advice of annotated methods, into an application.
 *
 * <p>API: {@link DistributedTransactionAdviceAutoConfiguration}; the rest may change.
 */
@NullMarked
package io.distlock.txn.autoconfigure.advice;

import org.jspecify.annotations.NullMarked;
