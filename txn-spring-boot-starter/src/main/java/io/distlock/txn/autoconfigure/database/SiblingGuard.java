package io.distlock.txn.autoconfigure.database;

import io.distlock.diagnostics.Detail;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.txn.BranchId;
import io.distlock.txn.autoconfigure.manager.IncomingCall;
import io.distlock.txn.autoconfigure.manager.JoinedResource;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.xa.LockWaits;
import io.distlock.txn.xa.PreparedSiblings;
import io.distlock.txn.xa.XaParticipant;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an incoming call from waiting for an earlier call of its own transaction. That call is a separate prepared branch, which keeps its
 * row locks, and on some servers its connection, until this one has ended. A call without such a sibling passes the {@link FirstCallLimit}.
 * Confined to the thread of the call.
 */
public final class SiblingGuard implements JoinedResource {

    /** For work that may wait for earlier work of the same request, if {@code distlock.txn.lock-wait} has no value. */
    public static final Duration LOCK_WAIT = Duration.ofSeconds(3);

    private final IncomingCall call;
    private final XaParticipant resource;
    private boolean hasChecked;
    private @Nullable Runnable permit;

    private SiblingGuard(IncomingCall call, XaParticipant resource) {
        this.call = call;
        this.resource = resource;
    }

    /** Checks before the first connection of an incoming call, and may block. If there are siblings, it ensures that lock waits have a limit. */
    public static void check(
            ThreadTransaction current, XaParticipant resource, FirstCallLimit firstCalls, Supplier<LockWaits> lockWaits)
            throws SQLException {
        if (!(current.transaction() instanceof IncomingCall call) || ThreadTransaction.isEnding(call)) {
            return;
        }
        SiblingGuard guard = (SiblingGuard) current.joined(resource, () -> new SiblingGuard(call, resource));
        if (guard.hasChecked) {
            return;
        }
        List<BranchId> siblings = call.isFirst() ? List.of() : guard.findSiblings(firstCalls.poolSize());
        if (siblings.isEmpty()) {
            guard.permit = firstCalls.enter(call, resource.name());
            guard.hasChecked = true;
            return;
        }
        guard.hasChecked = true;
        lockWaits.get().limit(LOCK_WAIT);
        lockWaits.get().follows(siblings);
        if (!call.knowsEarlierWrites()) {
            current.problems()
                    .reportAtCommit(CallProblem.REPEATED_BY_OLDER_RELEASE, new Detail(call.id()), resource.name());
        }
    }

    @Override
    public void ended() {
        if (permit != null) {
            permit.run();
            permit = null;
        }
    }

    @Override
    public void closed() {
        ended();
    }

    /** @param poolSize 0 if it is unknown */
    private List<BranchId> findSiblings(int poolSize) throws SQLException {
        PreparedSiblings found;
        try {
            found = PreparedSiblings.of(resource, call.branch());
        } catch (Exception e) {
            throw new SQLTransientConnectionException(
                    "Cannot list the prepared branches of '%s'".formatted(resource.name()), e);
        }
        if (poolSize > 0 && found.connectionsHeld() >= poolSize) {
            throw CallProblem.POOL_HELD_BY_EARLIER_CALLS.rejection(
                    SQLNonTransientConnectionException::new, call.id(), poolSize, resource.name());
        }
        return found.branches();
    }
}
