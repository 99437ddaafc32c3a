package io.distlock.txn.autoconfigure.database;

import io.distlock.txn.autoconfigure.manager.IncomingCall;
import io.distlock.txn.autoconfigure.manager.JoinedResource;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.xa.PreparedSiblings;
import io.distlock.txn.xa.XaParticipant;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an incoming call from waiting for an earlier call of its own transaction. That call is a separate prepared branch, which keeps its
 * row locks, and on some servers its connection, until this one has ended. Confined to the thread of the call.
 */
public final class SiblingGuard implements JoinedResource {

    /** For work that may wait for earlier work of the same request. InnoDB checks once a second, so the wait ends within five. */
    public static final Duration LOCK_WAIT = Duration.ofSeconds(3);

    private static final Logger log = LoggerFactory.getLogger(SiblingGuard.class);

    private final IncomingCall call;
    private final XaParticipant resource;
    private @Nullable PreparedSiblings siblings;

    private SiblingGuard(IncomingCall call, XaParticipant resource) {
        this.call = call;
        this.resource = resource;
    }

    /**
     * Checks before the first connection of an incoming call. Returns true once if there are siblings, so that the caller limits lock waits.
     *
     * @param warned whether the resource has logged its warning about callers that do not describe their writes
     */
    public static boolean findsSiblings(
            ThreadTransaction current, XaParticipant resource, IntSupplier poolSize, AtomicBoolean warned)
            throws SQLException {
        if (!(current.transaction() instanceof IncomingCall call)
                || ThreadTransaction.isEnding(call)
                || call.isFirst()) {
            return false;
        }
        SiblingGuard guard = (SiblingGuard) current.joined(resource, () -> new SiblingGuard(call, resource));
        boolean found = guard.siblings == null && guard.findsSiblings(poolSize.getAsInt());
        if (found && !call.knowsEarlierWrites() && warned.compareAndSet(false, true)) {
            log.warn(
                    "Transaction {} calls this service more than once. Each call is a separate XA branch in '{}': it does not see the writes of"
                            + " the others and cannot change the same rows. Combine calls that depend on each other",
                    call.id(),
                    resource.name());
        }
        return found;
    }

    /** @param poolSize 0 if it is unknown */
    private boolean findsSiblings(int poolSize) throws SQLException {
        PreparedSiblings found;
        try {
            found = PreparedSiblings.of(resource, call.branch());
        } catch (Exception e) {
            throw new SQLTransientConnectionException(
                    "Cannot list the prepared branches of '%s'".formatted(resource.name()), e);
        }
        if (poolSize > 0 && found.connectionsHeld() >= poolSize) {
            throw new SQLNonTransientConnectionException(
                    ("Earlier calls of transaction %s hold all %d connections of '%s', because this database keeps a"
                                    + " prepared branch on its connection. Combine the calls, or raise spring.datasource.hikari.maximum-pool-size")
                            .formatted(call.id(), poolSize, resource.name()));
        }
        siblings = found;
        return !found.branches().isEmpty();
    }

    @Override
    public void suspend() {}

    @Override
    public void resume() {}

    @Override
    public void flush() {}

    @Override
    public void ending() {
        if (siblings != null
                && !siblings.branches().isEmpty()
                && call.rollbackCause().isPresent()) {
            log.warn(
                    "Call {} rolls back. If it timed out on a row lock, the likely holder is an earlier call of the same transaction: {}."
                            + " Change each row in one call only",
                    call.branch(),
                    siblings.branches());
        }
    }
}
