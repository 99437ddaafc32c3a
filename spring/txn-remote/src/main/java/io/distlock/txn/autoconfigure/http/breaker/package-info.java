/**
 * Transactions through Spring Cloud CircuitBreaker.
 *
 * <p>API: {@link HttpBranchCloudBreakerAutoConfiguration}; the rest may change.
 */
@NullMarked
package io.distlock.txn.autoconfigure.http.breaker;

import org.jspecify.annotations.NullMarked;
