/**
 * Transactions through OpenFeign clients.
 *
 * <p>API: {@link HttpBranchFeignAutoConfiguration}; the rest may change.
 */
@NullMarked
package io.distlock.txn.autoconfigure.http.feign;

import org.jspecify.annotations.NullMarked;
