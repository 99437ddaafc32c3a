/**
 * Branches in other services: the protocol between a caller and a callee, without any transport; see {@code docs/reference/remote-branches.md}.
 *
 * <p>API: {@link RemoteBranches}, {@link RemoteParticipant}, {@link RemoteOptions}, {@link RemoteRuntime}, {@link RemoteCalls}, {@link
 * RemoteKeys}; the rest may change.
 */
@NullMarked
package io.distlock.txn.remote;

import org.jspecify.annotations.NullMarked;
