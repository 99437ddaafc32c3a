/**
 * Meters and traces of transactions across services.
 *
 * <p>API: {@link HttpBranchMetricsAutoConfiguration}, {@link HttpBranchObservationAutoConfiguration}; the rest may change.
 */
@NullMarked
package io.distlock.txn.autoconfigure.http.observe;

import org.jspecify.annotations.NullMarked;
