/**
 * Calls of transactions through {@code RestClient}, {@code RestTemplate} and HTTP services.
 *
 * <p>API: {@link HttpBranchClientAutoConfiguration}; the rest may change.
 */
@NullMarked
package io.distlock.txn.autoconfigure.http.client;

import org.jspecify.annotations.NullMarked;
