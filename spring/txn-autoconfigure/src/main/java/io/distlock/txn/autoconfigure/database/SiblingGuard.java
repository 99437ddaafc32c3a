package io.distlock.txn.autoconfigure.database;

import io.distlock.diagnostics.Detail;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.txn.BranchId;
import io.distlock.txn.Transaction;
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
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an incoming call from waiting for an earlier call of its own transaction. That call is a separate prepared branch, which keeps its
 * row locks, and on some servers its connection, until this one has ended. A call without such a sibling has a permit of the {@link FirstCallLimit} while it has a connection.
 * While an initiator has a connection, calls that return to its pool need no permit. Confined to the thread of the transaction.
 */
public final class SiblingGuard implements JoinedResource {

    /** For work that may wait for earlier work of the same request, if {@code distlock.txn.lock-wait} has no value. */
    public static final Duration LOCK_WAIT = Duration.ofSeconds(3);

    private final Transaction transaction;
    private final XaParticipant resource;
    private final FirstCallLimit firstCalls;
    private boolean hasChecked;
    private boolean isFirst = true;
    private int connections;
    private @Nullable Runnable permit;

    private SiblingGuard(Transaction transaction, XaParticipant resource, FirstCallLimit firstCalls) {
        this.firstCalls = firstCalls;
        this.transaction = transaction;
        this.resource = resource;
    }

    /** Checks before the first connection of an incoming call. If there are siblings, it ensures that lock waits have a limit. */
    public static void check(
            ThreadTransaction current, XaParticipant resource, FirstCallLimit firstCalls, Supplier<LockWaits> lockWaits)
            throws SQLException {
        Transaction transaction = current.transaction();
        if (ThreadTransaction.isEnding(transaction)) {
            return;
        }
        SiblingGuard guard =
                (SiblingGuard) current.joined(resource, () -> new SiblingGuard(transaction, resource, firstCalls));
        if (guard.hasChecked || !(transaction instanceof IncomingCall call)) {
            return;
        }
        List<BranchId> siblings = call.isFirst() ? List.of() : guard.findSiblings(call, firstCalls.poolSize());
        guard.hasChecked = true;
        guard.isFirst = siblings.isEmpty();
        if (guard.isFirst) {
            return;
        }
        lockWaits.get().limit(LOCK_WAIT);
        lockWaits.get().follows(siblings);
        if (!call.knowsEarlierWrites()) {
            current.problems().reportAtCommit(CallProblem.UNDECLARED_WRITES, new Detail(call.id()), resource.name());
        }
    }

    /** Returns the guard that {@link #check} has created. */
    public static Optional<SiblingGuard> of(ThreadTransaction current, XaParticipant resource) {
        return current.joined(resource).filter(SiblingGuard.class::isInstance).map(SiblingGuard.class::cast);
    }

    /** Precedes the borrowing of a connection, which counts until {@link #returned} or the end of the call. May block. */
    public void borrowing() throws SQLException {
        if (isFirst && permit == null) {
            permit = transaction instanceof IncomingCall
                    ? firstCalls.enter(transaction, resource.name())
                    : firstCalls.exempt(transaction.id());
        }
        connections++;
    }

    public void returned() {
        if (connections > 0 && --connections == 0) {
            release();
        }
    }

    @Override
    public void ended() {
        isFirst = false;
        release();
    }

    @Override
    public void closed() {
        ended();
    }

    private void release() {
        if (permit != null) {
            permit.run();
            permit = null;
        }
    }

    /** @param poolSize 0 if it is unknown */
    private List<BranchId> findSiblings(IncomingCall call, int poolSize) throws SQLException {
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
