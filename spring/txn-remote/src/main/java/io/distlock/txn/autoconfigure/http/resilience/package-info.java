/**
 * Circuit breakers and bulkheads of the application around calls to other services.
 *
 * <p>API: {@link HttpBranchBulkheadAutoConfiguration}, {@link HttpBranchCircuitBreakerAutoConfiguration}; the rest may change.
 */
@NullMarked
package io.distlock.txn.autoconfigure.http.resilience;

import org.jspecify.annotations.NullMarked;
