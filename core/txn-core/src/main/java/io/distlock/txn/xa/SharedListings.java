package io.distlock.txn.xa;

import io.distlock.jdbc.DatabaseProduct;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import javax.transaction.xa.Xid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the idle databases of one server share a connection and a query, because PostgreSQL and MySQL list the prepared branches of all their
 * databases. The result only tells recovery which participants to ask. No command relies on it. Thread-safe.
 */
public final class SharedListings {

    private static final Logger log = LoggerFactory.getLogger(SharedListings.class);

    /** Long enough for the participants of one recovery pass. */
    private static final Duration VALIDITY = Duration.ofMillis(200);

    /** After this, a participant asks its own database, so that one which hangs hides no branch of the others. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(1);

    private final LongSupplier nanoTime;
    private final Map<String, Server> servers = new ConcurrentHashMap<>();

    public SharedListings(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /**
     * Lets a participant close its sessions while it is idle. Opening one must not have to wait for the application's work.
     *
     * @param disconnect closes the connections that the participant's source keeps for later sessions
     */
    public void add(XaParticipant participant, Runnable disconnect) {
        participant.activity().share(this, disconnect);
    }

    /** Returns the server that a participant's sessions lead to; empty if it has no listing of all its databases. */
    Optional<Server> serverOf(XaSessions sessions) throws Exception {
        Optional<String> id = sessions.inSession(session -> session instanceof XaSource.JdbcSession jdbc
                ? DatabaseInstanceId.serverOf(jdbc.connection())
                : Optional.<String>empty());
        return id.map(known -> servers.computeIfAbsent(known, unused -> new Server(known, sessions)));
    }

    /** A running primary, which is read through the sessions of one participant until that fails. */
    final class Server {

        private final String id;
        private final XaSessions watcher;
        private final ReentrantLock lock = new ReentrantLock();

        /** Null before the first listing. Guarded by the lock. */
        private @Nullable List<Xid> prepared;

        private long listedNanos; // guarded by the lock

        private Server(String id, XaSessions watcher) {
            this.id = id;
            this.watcher = watcher;
        }

        boolean isWatchedBy(XaSessions sessions) {
            return watcher == sessions;
        }

        /** Whether the server is known to have no prepared branch of a participant. Blocks. */
        boolean hasNoBranchOf(String participant) throws InterruptedException {
            if (!lock.tryLock(WAIT_MAX.toNanos(), TimeUnit.NANOSECONDS)) {
                servers.remove(id, this);
                return false;
            }
            try {
                if (servers.get(id) != this) {
                    return false;
                }
                if (prepared == null || nanoTime.getAsLong() - listedNanos >= VALIDITY.toNanos()) {
                    prepared = watcher.inSession(this::list);
                    listedNanos = nanoTime.getAsLong();
                }
                return new XaListing(prepared, false, false)
                        .branchesOf(participant)
                        .isEmpty();
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception e) {
                log.debug("The server of '{}' cannot be listed, so each of its databases is asked", watcher.name(), e);
                servers.remove(id, this);
                return false;
            } finally {
                lock.unlock();
            }
        }

        private List<Xid> list(XaSource.Session session) throws Exception {
            Connection connection = ((XaSource.JdbcSession) session).connection();
            XaListing listing = DatabaseProduct.POSTGRESQL.isBehind(connection)
                    ? PostgresListing.readAllDatabases(connection)
                    : XaListing.of(session, any -> false);
            if (listing.isFromReplica()
                    || !DatabaseInstanceId.serverOf(connection).equals(Optional.of(id))) {
                throw new IllegalStateException("The session leads to a replica or to another server");
            }
            return listing.branches();
        }
    }
}
