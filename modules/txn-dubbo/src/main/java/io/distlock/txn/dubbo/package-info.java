/**
 * Makes Apache Dubbo calls branches of distributed transactions, through {@link io.distlock.txn.transport.ServiceBranches}.
 *
 * <p>API: {@link DubboBranchAutoConfiguration}; the rest may change.
 */
@NullMarked
package io.distlock.txn.dubbo;

import org.jspecify.annotations.NullMarked;
