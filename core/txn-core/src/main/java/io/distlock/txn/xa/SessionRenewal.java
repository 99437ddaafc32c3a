package io.distlock.txn.xa;

import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when the sessions of a participant are replaced. An address can move while its former server stays up, and no pool retires a
 * borrowed connection. So all sessions end together: after the lifetime of the pool's connections, or when a new connection finds a branch
 * that one of them has missed. Thread-safe.
 */
final class SessionRenewal {

    private static final Logger log = LoggerFactory.getLogger(SessionRenewal.class);

    /** A server that accepts no further login can delay each search until the source's timeout. */
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMinutes(1);

    private static final Duration SEARCH_WAIT_MAX = Duration.ofSeconds(2);

    /** Why a new connection is tried, usually because a listing has missed a branch. That is often normal, so each reason has its own rate limit. */
    enum Reason {
        /** A command's branch that is known to have been prepared in this resource. */
        KNOWN_BRANCH(1),

        /** Any other branch of a command, which may be in another resource. The initiator retries for longer than this pause. */
        OTHER_BRANCH(10),

        /** A branch of this process during recovery. Usually another instance has completed it. */
        RECOVERY(60),

        /** The search for a command's branch was skipped or has failed, and the command has relied on its absence. */
        OWED(0),

        /** The sessions have reached their lifetime. */
        EXPIRY(0);

        private final long pauseNanos;

        Reason(int pauseSeconds) {
            this.pauseNanos = TimeUnit.SECONDS.toNanos(pauseSeconds);
        }
    }

    private enum Search {
        FOUND,
        NOT_FOUND,
        NOT_MADE
    }

    /** The sessions that end together. */
    static final class Generation {

        private final long startNanos;
        private final AtomicBoolean owesSearch = new AtomicBoolean();
        private volatile boolean hasMoved;

        private Generation(long startNanos) {
            this.startNanos = startNanos;
        }
    }

    private final String name;
    private final XaSource source;
    private final LongSupplier nanoTime;
    private final AtomicReference<Generation> current;
    private final Map<XaSource.Session, Generation> generations = Collections.synchronizedMap(new IdentityHashMap<>());
    private final ReentrantLock searching = new ReentrantLock();
    private final Map<Reason, Long> nextSearchNanos = new EnumMap<>(Reason.class); // guarded by searching

    SessionRenewal(String name, XaSource source, LongSupplier nanoTime) {
        this.name = name;
        this.source = source;
        this.nanoTime = nanoTime;
        this.current = new AtomicReference<>(new Generation(nanoTime.getAsLong()));
    }

    Generation generation() {
        return current.get();
    }

    /** Ends the generation after its lifetime, but only once a login has succeeded, because phase two needs its sessions. Blocks. */
    void endIfExpired(Callable<Boolean> login) throws InterruptedException {
        Generation generation = current.get();
        long lifetimeMillis = source instanceof RenewableSource renewable
                ? renewable.lifetime().toMillis()
                : 0;
        if (lifetimeMillis > 0
                && TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - generation.startNanos) >= lifetimeMillis) {
            var unused = endIf(generation, Reason.EXPIRY, login);
        }
    }

    boolean isSearchOwed() {
        return current.get().owesSearch.get();
    }

    /** Makes the search that a command has left undone, if there is one. Blocks. */
    void endIfOwed(Callable<Boolean> search) throws InterruptedException {
        Generation generation = current.get();
        if (generation.owesSearch.getAndSet(false)) {
            var unused = endIf(generation, Reason.OWED, search);
        }
    }

    /** Whether sessions are borrowed from the application, which could take a returned one. */
    boolean isShared() {
        return source instanceof RenewableSource renewable && renewable.isShared();
    }

    /** Opens a session, which the caller passes to {@link #forget} later. */
    XaSource.Session open() throws Exception {
        Generation generation = generation();
        XaSource.Session session = source.open();
        generations.put(session, generation);
        return session;
    }

    boolean hasSessions() {
        return !generations.isEmpty();
    }

    /** See {@link RenewableSource#requestSpare}. */
    int requestSpare() {
        return source instanceof RenewableSource renewable ? renewable.requestSpare() : Integer.MAX_VALUE;
    }

    boolean isPossible() {
        return source instanceof RenewableSource;
    }

    boolean isCurrent(XaSource.Session session) {
        return generation().equals(generations.get(session));
    }

    /** Returns whether the session must be discarded, because the application would otherwise get a connection to a former server. */
    boolean forget(XaSource.Session session) {
        Generation generation = generations.remove(session);
        return generation != null && generation.hasMoved && isShared();
    }

    /**
     * Ends a generation if a search on a new connection succeeds. A command's search that is skipped or fails stays owed. Blocks.
     *
     * @param search opens a session, and returns whether it lists the branch
     * @return whether the generation has ended, so that the caller must list again
     */
    boolean endIf(Generation generation, Reason reason, Callable<Boolean> search) throws InterruptedException {
        boolean mayWait = reason == Reason.KNOWN_BRANCH;
        Search result = Search.NOT_MADE;
        if (source instanceof RenewableSource renewable
                && searching.tryLock(mayWait ? SEARCH_WAIT_MAX.toNanos() : 0, TimeUnit.NANOSECONDS)) {
            try {
                if (generation.equals(current.get())
                        && isDue(reason)
                        && (mayWait ? !renewable.isExhausted() : renewable.hasCapacity())) {
                    result = search(renewable, reason, search);
                }
                if (result == Search.FOUND) {
                    if (reason != Reason.EXPIRY) {
                        log.info(
                                "Replacing the sessions of '{}', because only a new connection finds a prepared branch",
                                name);
                        generation.hasMoved = true;
                    }
                    end(generation, renewable);
                }
            } finally {
                searching.unlock();
            }
        }
        // Recovery repeats its own searches.
        if (result == Search.NOT_MADE && reason != Reason.RECOVERY && reason != Reason.EXPIRY) {
            generation.owesSearch.set(true);
        }
        return !generation.equals(current.get());
    }

    private boolean isDue(Reason reason) {
        Long next = nextSearchNanos.get(reason);
        return next == null || nanoTime.getAsLong() - next >= 0;
    }

    private Search search(RenewableSource renewable, Reason reason, Callable<Boolean> search)
            throws InterruptedException {
        long pauseNanos = reason.pauseNanos;
        try {
            renewable.evictConnections();
            return search.call() ? Search.FOUND : Search.NOT_FOUND;
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            log.debug("Cannot list the branches of '{}' on a new connection, so its sessions are kept", name, e);
            // The initiator retries for only 20 s.
            pauseNanos = reason == Reason.KNOWN_BRANCH ? pauseNanos : PAUSE_AFTER_FAILURE.toNanos();
            return Search.NOT_MADE;
        } finally {
            nextSearchNanos.put(reason, nanoTime.getAsLong() + pauseNanos);
            renewable.evictConnections(); // the search leaves no additional connection behind
        }
    }

    private void end(Generation generation, RenewableSource renewable) {
        renewable.evictConnections();
        current.compareAndSet(generation, new Generation(nanoTime.getAsLong()));
    }
}
