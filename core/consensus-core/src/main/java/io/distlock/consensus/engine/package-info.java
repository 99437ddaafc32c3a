/**
 * Runs the protocol: timeouts, retries, one change at a time per key, and the administration of an acceptor group.
 *
 * <p>API: {@link PaxosCluster}, {@link PaxosOptions}, {@link PaxosRuntime}, {@link PaxosListener}, {@link GroupRegister}, {@link
 * GroupStatus}, {@link AcceptorStatus}, {@link Standing}, {@link GroupNotStartedException}, {@link SweepFailedException}; the rest may
 * change.
 */
@NullMarked
package io.distlock.consensus.engine;

import org.jspecify.annotations.NullMarked;
