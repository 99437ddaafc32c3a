/**
 * Calls of transactions and orders to branches that arrive at servlets.
 *
 * <p>API: {@link HttpBranchServletAutoConfiguration}; the rest may change.
 */
@NullMarked
package io.distlock.txn.autoconfigure.http.servlet;

import org.jspecify.annotations.NullMarked;
