/**
 * Calls of transactions through {@code WebClient}, and those that arrive at WebFlux.
 *
 * <p>API: {@link HttpBranchWebClientAutoConfiguration}, {@link HttpBranchWebFluxAutoConfiguration}; the rest may change.
 */
@NullMarked
package io.distlock.txn.autoconfigure.http.reactive;

import org.jspecify.annotations.NullMarked;
