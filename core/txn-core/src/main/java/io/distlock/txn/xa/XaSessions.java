package io.distlock.txn.xa;

import io.distlock.jdbc.SynchronousStandby;
import io.distlock.txn.BranchId;
import io.distlock.txn.conflict.DatabaseWrites;
import io.distlock.txn.conflict.MySqlGrants;
import io.distlock.txn.conflict.TableCatalog;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The few sessions of a participant in which it finishes branches and looks for them, until their {@link SessionRenewal}. Thread-safe. */
final class XaSessions implements DatabaseWrites.Database, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(XaSessions.class);
    private static final long LOOK_MILLIS = 100;
    private static final long SPARE_POLL_MILLIS = 10;

    /** Behind a pooler, a session survives the restart or move that changes the location and the scope. */
    private static final long LOCATION_AGE_MAX_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Ends a call to a server that has vanished without closing its connections. Applies unless the driver has its own timeout. */
    private static final int NETWORK_TIMEOUT_MILLIS = 20_000;

    private final String name;
    private final SessionRenewal renewal;
    private final SessionRoles roles;
    private final XaOptions options;
    private final LongSupplier nanoTime;
    private final Semaphore permits;
    private final Map<BranchId, Ending> endings = new ConcurrentHashMap<>();
    private final BlockingDeque<Idle> idle = new LinkedBlockingDeque<>(); // bounded by the permits
    private final AtomicInteger connecting = new AtomicInteger();
    private final SynchronousStandby standby = new SynchronousStandby();
    private volatile String scope = "";
    private volatile @Nullable String location;
    private volatile @Nullable List<String> initialGrants;
    private volatile long locatedNanos;
    private volatile @Nullable SQLException lastLoginFailure;
    private volatile boolean closed;

    XaSessions(String name, XaSource source, XaOptions options, LongSupplier nanoTime) {
        this.name = name;
        this.renewal = new SessionRenewal(name, source, nanoTime);
        this.options = options;
        this.nanoTime = nanoTime;
        this.permits = new Semaphore(options.sessionsMax());
        this.roles = new SessionRoles(name, nanoTime);
    }

    /** A call in a session. */
    interface Call<T> {

        T on(XAResource resource) throws XAException;
    }

    /** Makes the call, in a session of its own for that time; waits for one until it is interrupted. */
    <T> T call(Call<T> call) throws Exception {
        return inSession(session -> call.on(session.resource()));
    }

    /** Work with the whole session. */
    interface SessionCall<T> {

        T in(XaSource.Session session) throws Exception;
    }

    <T> T inSession(SessionCall<T> call) throws Exception {
        permits.acquire();
        try {
            return call(
                    session -> {
                        if (nanoTime.getAsLong() - locatedNanos > LOCATION_AGE_MAX_NANOS) {
                            locate(session);
                        }
                        return call.in(session);
                    },
                    new Ending());
        } finally {
            permits.release();
        }
    }

    /** Runs a query in a session with a database. */
    void query(TableCatalog.Query query) throws SQLException {
        try {
            var unused = inSession(session -> {
                query.on(((XaSource.JdbcSession) session).connection());
                return session;
            });
        } catch (Exception e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new SQLException("a query of '%s' failed: %s".formatted(name, e), e);
        }
    }

    /** Lists the prepared branches, and notes whether the server is a replica, because a promotion or demotion need not end a session. */
    XaListing list() throws Exception {
        return list(listing -> false);
    }

    /** As {@link #list()}, for a caller that relies on the absence of a branch from the listings that the predicate accepts. */
    XaListing list(Predicate<XaListing> reliesOnAbsence) throws Exception {
        return inSession(session -> {
            XaListing listing = XaListing.of(session, reliesOnAbsence);
            roles.noteRole(session, listing.isFromReplica());
            return listing;
        });
    }

    /**
     * As {@link #list(Predicate)}, but follows the address to another server if a new connection finds a branch that the listing lacks.
     *
     * @param wanted accepts the branches that the caller is looking for
     */
    XaListing listFollowing(
            Predicate<XaListing> reliesOnAbsence, Predicate<BranchId> wanted, SessionRenewal.Reason reason)
            throws Exception {
        SessionRenewal.Generation generation = renewal.generation();
        XaListing listing = list(reliesOnAbsence);
        // A search replaces a single session, which phase two might not get back.
        boolean maySearch =
                options.sessionsMax() > 1 || (reason == SessionRenewal.Reason.KNOWN_BRANCH && !renewal.isShared());
        if (!maySearch || listing.isFromReplica() || !reliesOnAbsence.test(listing)) {
            return listing;
        }
        Predicate<BranchId> missed = wanted.and(Predicate.not(listing.branchesOf(name)::contains));
        if (!renewal.endIf(
                generation,
                reason,
                () -> holdsInNewSession(fresh -> !fresh.isFromReplica()
                        && fresh.branchesOf(name).stream().anyMatch(missed)))) {
            return listing;
        }
        closeIdle();
        return list(reliesOnAbsence);
    }

    /** Keeps the other sessions if the maximum allows, because the server may accept no further login. */
    private boolean holdsInNewSession(Predicate<XaListing> condition) throws Exception {
        permits.acquire();
        try {
            Idle surplus = open() > options.sessionsMax() ? idle.pollLast() : null;
            if (surplus != null) {
                close(surplus.session());
            }
            XaSource.Session session = renewal.open();
            try {
                if (session instanceof XaSource.JdbcSession jdbc) {
                    limitWaits(jdbc.connection());
                }
                return condition.test(XaListing.of(session, any -> false));
            } finally {
                close(session);
            }
        } finally {
            permits.release();
        }
    }

    /** Reads the {@link #scope} again, because a pooler can move a session to another database. */
    void identify() throws Exception {
        var unused = inSession(session -> {
            if (session instanceof XaSource.JdbcSession jdbc) {
                scope = BranchScope.of(jdbc.connection());
            }
            return session;
        });
    }

    /** Returns once a synchronous standby has the commits of all branches that an earlier listing lacked. */
    void awaitStandby() throws Exception {
        var unused = inSession(session -> {
            if (session instanceof XaSource.JdbcSession jdbc) {
                standby.await(jdbc.connection());
            }
            return session;
        });
    }

    /** Makes the call for a branch, until it is {@link #cutOff}. Retries it once if only new sessions find the branch. */
    <T> T call(BranchId branch, Call<T> call) throws Exception {
        SessionRenewal.Generation generation = renewal.generation();
        try {
            return callOnPrimary(branch, call);
        } catch (XAException e) {
            if (e.errorCode != XAException.XAER_NOTA || !renewal.isPossible()) {
                throw e;
            }
            // MariaDB gives the same response for a listed branch that is still attached to its connection.
            Predicate<XaListing> lacksBranch =
                    listing -> !listing.branchesOf(name).contains(branch);
            if (lacksBranch.test(listFollowing(lacksBranch, branch::equals, SessionRenewal.Reason.KNOWN_BRANCH))
                    || generation.equals(renewal.generation())) {
                throw e;
            }
            return callOnPrimary(branch, call);
        }
    }

    /** MySQL lets a read-only replica complete its copy of a branch, which leaves it prepared on the primary and stops the replication. */
    private <T> T callOnPrimary(BranchId branch, Call<T> call) throws Exception {
        roles.needPrimary();
        Ending ending = new Ending();
        endings.put(branch, ending);
        try {
            while (!permits.tryAcquire(LOOK_MILLIS, TimeUnit.MILLISECONDS)) {
                ending.requireTime();
            }
            try {
                return call(
                        session -> {
                            roles.requirePrimary(session);
                            return call.on(session.resource());
                        },
                        ending);
            } finally {
                permits.release();
            }
        } finally {
            endings.remove(branch, ending);
        }
    }

    private <T> T call(SessionCall<T> call, Ending ending) throws Exception {
        XaSource.Session session = take(ending);
        long startNanos = nanoTime.getAsLong();
        boolean usable = false;
        try {
            ending.begin(session);
            T answer = call.in(session);
            usable = true;
            return answer;
        } catch (XAException e) {
            usable = leavesSessionUsable(e.errorCode);
            throw e;
        } finally {
            usable &= ending.end();
            if (usable) {
                giveBack(session);
            } else {
                close(session);
                if (TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - startNanos) >= NETWORK_TIMEOUT_MILLIS) {
                    closeIdle(each -> true); // they lead to the same server
                }
            }
        }
    }

    /** Whether a call that begins now can be {@link #cutOff}: it need not connect. */
    boolean canCutOff() {
        Idle next = idle.peek();
        return next != null
                && next.session().canAbort()
                && !roles.isOnReplica(next.session())
                && renewal.isCurrent(next.session());
    }

    /** Makes a call for the branch fail soon. */
    void cutOff(BranchId branch) {
        Ending ending = endings.get(branch);
        if (ending != null) {
            ending.cutOff();
        }
    }

    /** How a call in a session ends: by itself, or because its time is over. Thread-safe: guarded by itself. */
    private static final class Ending {

        private XaSource.@Nullable Session session;
        private boolean isCutOff;

        synchronized void begin(XaSource.Session taken) throws XAException {
            session = taken;
            requireTime();
        }

        /** False if the session was cut off. */
        synchronized boolean end() {
            session = null;
            return !isCutOff;
        }

        synchronized void cutOff() {
            isCutOff = true;
            if (session != null) {
                session.abort(); // under the lock: no other call must have begun in it
            }
        }

        synchronized void requireTime() throws XAException {
            if (isCutOff) {
                throw new XAException(XAException.XAER_RMFAIL);
            }
        }
    }

    /**
     * Marks the sessions for renewal once they have reached their lifetime, or if an owed search shows that the address has moved. Blocks.
     *
     * @return whether they may have missed a branch, so that the caller must list again
     */
    boolean renew() throws InterruptedException {
        boolean wasOwed = renewal.isSearchOwed();
        SessionRenewal.Generation generation = renewal.generation();
        if (open() > 0) {
            renewal.endIfExpired(() -> holdsInNewSession(any -> true));
        }
        if (options.sessionsMax() > 1) {
            renewal.endIfOwed(this::missesBranch);
        }
        return wasOwed && !generation.equals(renewal.generation());
    }

    /** Whether the sessions lack a branch that new ones list both before and after them. Other branches begin and end meanwhile. */
    private boolean missesBranch() throws Exception {
        Set<BranchId> missed = new HashSet<>();
        if (!holdsInNewSession(fresh -> !fresh.isFromReplica() && missed.addAll(fresh.branchesOf(name)))) {
            return false;
        }
        missed.removeAll(list().branchesOf(name));
        return !missed.isEmpty()
                && holdsInNewSession(fresh -> fresh.branchesOf(name).stream().anyMatch(missed::contains));
    }

    /** Closes sessions that have been unused for a while, or are due for renewal. */
    void closeIdle() {
        long now = nanoTime.getAsLong();
        closeIdle(each ->
                closed || now - each.since() > options.idleTimeout().toNanos() || !renewal.isCurrent(each.session()));
    }

    /** Closes the sessions that are not in a call, except for a number of the most recent ones. */
    void closeUnused(int kept) {
        List<Idle> recent = idle.stream().limit(kept).toList();
        closeIdle(each -> !recent.contains(each));
    }

    private void closeIdle(Predicate<Idle> filter) {
        List.copyOf(idle).stream().filter(filter).filter(idle::remove).forEach(each -> close(each.session()));
    }

    /** Returns the {@link BranchScope} that was read last. Empty before the first session, and for resources other than databases. */
    String scope() {
        return scope;
    }

    /** Returns the {@link MySqlGrants#list} of the first session, which recovery opens at startup. */
    List<String> initialGrants() {
        return Objects.requireNonNullElse(initialGrants, List.of());
    }

    SessionRoles roles() {
        return roles;
    }

    @Override
    public String name() {
        return name;
    }

    /** Connects only if no session has been opened yet, which recovery normally does at startup. */
    @Override
    public String location() {
        if (location == null) {
            try {
                var unused = inSession(session -> session);
            } catch (Exception e) {
                if (e instanceof InterruptedException) {
                    Thread.currentThread().interrupt();
                }
                log.warn(
                        "Cannot identify database '{}', so dependent calls to it may not be detected: {}",
                        name,
                        e.toString());
            }
        }
        String known = location;
        return known != null ? known : DatabaseInstanceId.digest("unidentified " + name);
    }

    /** Opens a session unless there is one, which also reads the location and the scope again. */
    void ensureOpen() throws XAException {
        if (open() > 0 && nanoTime.getAsLong() - locatedNanos <= LOCATION_AGE_MAX_NANOS) {
            return;
        }
        try {
            var unused = inSession(session -> session);
        } catch (Exception e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw SqlXaResource.failure(
                    XAException.XAER_RMFAIL,
                    new SQLException(
                            "No connection to '%s' can be opened to complete the branch: %s"
                                    .formatted(name, e.getMessage()),
                            "08001",
                            e));
        }
    }

    private void locate(XaSource.Session session) throws SQLException {
        if (session instanceof XaSource.JdbcSession jdbc) {
            scope = BranchScope.of(jdbc.connection());
            location = DatabaseInstanceId.of(jdbc.connection());
            locatedNanos = nanoTime.getAsLong();
        }
    }

    int open() {
        return idle.size() + options.sessionsMax() - permits.availablePermits();
    }

    /** Closes those that nobody uses, and each of the others as its call ends; later calls are made, in sessions that end with them. */
    @Override
    public void close() {
        closed = true;
        closeIdle();
    }

    /**
     * Blocks for a login only if no session is open or being opened, because a pool retries a refused login for seconds. Otherwise, it waits
     * for a freed session or the source's spare, and fails with the only login.
     */
    @SuppressWarnings("ReferenceEquality") // each failure is another object
    private XaSource.Session take(Ending ending) throws Exception {
        SQLException earlierFailure = lastLoginFailure;
        for (long waitMillis = 0; ; ending.requireTime()) {
            Idle present = waitMillis == 0 ? idle.poll() : idle.poll(waitMillis, TimeUnit.MILLISECONDS);
            if (present != null) {
                if (!roles.isExpired(present.session()) && renewal.isCurrent(present.session())) {
                    return present.session();
                }
                close(present.session());
                continue;
            }
            int others = connecting.get();
            boolean isAlone = others == 0 && !renewal.hasSessions();
            SQLException failure = lastLoginFailure;
            if (isAlone && failure != null && failure != earlierFailure) {
                throw failure;
            }
            if (!isAlone && renewal.requestSpare() <= others) {
                waitMillis = SPARE_POLL_MILLIS;
            } else if (connecting.compareAndSet(others, others + 1)) {
                try {
                    return connect();
                } catch (SQLException e) {
                    lastLoginFailure = Thread.currentThread().isInterrupted() ? lastLoginFailure : e;
                    throw e;
                } finally {
                    connecting.decrementAndGet();
                }
            }
        }
    }

    private XaSource.Session connect() throws Exception {
        XaSource.Session session = renewal.open();
        try {
            if (session instanceof XaSource.JdbcSession jdbc) {
                limitWaits(jdbc.connection());

                if (initialGrants == null) {
                    initialGrants = MySqlGrants.list(jdbc.connection());
                }
                standby.warnIfCancellationIsHidden(jdbc.connection());
            }
            var unused = roles.checkForReplica(session);
            locate(session);
            return session;
        } catch (SQLException | RuntimeException e) {
            close(session);
            throw e;
        }
    }

    private static void limitWaits(Connection connection) throws SQLException {
        try {
            if (connection.getNetworkTimeout() == 0) {
                connection.setNetworkTimeout(Runnable::run, NETWORK_TIMEOUT_MILLIS);
            }
        } catch (SQLFeatureNotSupportedException e) {
            log.debug("The driver has no network timeout", e);
        }
    }

    private void giveBack(XaSource.Session session) {
        idle.push(new Idle(session, nanoTime.getAsLong()));
        if (closed) { // asked afterwards: it may have been closed just before, and have found nothing of this one
            closeIdle();
        }
    }

    /** It answered about the branch; everything else may be the end of the connection. */
    private static boolean leavesSessionUsable(int code) {
        return code == XAException.XAER_NOTA || code >= XAException.XA_RETRY && code <= XAException.XA_HEURHAZ;
    }

    private void close(XaSource.Session session) {
        boolean seeksPrimary = roles.forget(session);
        boolean hasMoved = renewal.forget(session);
        try (session) {
            if ((seeksPrimary || hasMoved) && session instanceof JoinedPool.Session pooled) {
                pooled.discard(); // its pool would hand it out again; HikariCP logs a warning for this
            }
        } catch (Exception e) {
            log.debug("A session with '{}' did not close cleanly", name, e);
        }
    }

    private record Idle(XaSource.Session session, long since) {}
}
