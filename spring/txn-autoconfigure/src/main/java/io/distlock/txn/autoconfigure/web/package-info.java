/**
 * Answers of web applications for the exceptions of transactions.
 *
 * <p>API: {@link DistributedTransactionProblemDetailsAutoConfiguration}; the rest may change.
 */
@NullMarked
package io.distlock.txn.autoconfigure.web;

import org.jspecify.annotations.NullMarked;
