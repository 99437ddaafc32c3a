package io.distlock.lock.zookeeper;

import io.distlock.concurrent.Stages;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockLostReason;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.ReleaseOutcome;
import io.distlock.lock.spi.AcquireCommand;
import io.distlock.lock.spi.AcquireResult;
import io.distlock.lock.spi.Owner;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * The node of one owner in the queue for a lock: after the lock recipe of ZooKeeper's documentation, with these differences.
 *
 * <ul>
 *   <li>The name contains the owner, so that a node whose creation was not answered is found again instead of left behind.
 *   <li>The queue is read together with the creation, or not at all where {@linkplain UncontendedQueues nobody else} has been in it. If the
 *       creation is the newest change in the queue, and the node has to wait for no other, its write id makes the fencing tokens. Otherwise
 *       the node at the head is written, and that write id makes them: the id of the creation may be smaller than what the last holder had
 *       when its grant was extended meanwhile.
 *   <li>The node behind the head writes itself while the head still has the lock, and watches the head for writes and for its end. When the
 *       head is gone, it has the lock without another request.
 *   <li>Each waiting node watches one other. Behind the second one that is the node two places before it, so that it learns in time that it
 *       is next.
 *   <li>A listing that finds nobody else leaves a watch on the queue, which tells the holder of the first to wait behind it, and of its own
 *       eviction. A grant that was made without a listing gets that watch after 10 ms.
 *   <li>Whoever reaches the head has a second to take the lock before its node is deleted for the sake of those behind.
 *   <li>A node without the lock is also deleted after its session has ended here, because an ensemble that restarts prolongs the session.
 * </ul>
 *
 * <p>Thread-safe: only {@linkplain SerialTasks tasks} change the state, one after the other. Watchers and renewals read it in between, so
 * the fields are volatile.
 */
final class LockNode implements Watcher {

    private enum State {
        /** There is no node. */
        ABSENT,
        /** There may be a node: its creation was sent and not answered. */
        UNKNOWN,
        QUEUED,
        GRANTED,
        /** The node is to be deleted, which is repeated until it is confirmed or the session is over. */
        GIVEN_UP
    }

    /**
     * The latest write of the node.
     *
     * @param sentNanos before it was sent
     * @param stat what the server answered
     */
    private record Written(NodeData data, long sentNanos, Stat stat) {

        boolean isFor(AcquireCommand command) {
            return FencingTokens.reserved(command.tokens()) <= data.tokens()
                    && command.holder().equals(data.holder());
        }
    }

    private static final CompletionStage<Boolean> NOTHING = CompletableFuture.completedStage(false);

    /** How soon a waiting process asks again without a hint, times its place in the queue. */
    private static final Duration POLL = Duration.ofSeconds(5);

    private static final int POLL_PLACES_MAX = 6;
    private static final Duration POLL_WITHOUT_PLACE = Duration.ofMillis(500);

    private static final int SIGN_POLLS_IN_LEASE = 8;

    /** A write that is older than this part of the lease confirms no grant any more. */
    private static final int WRITE_AGE_PART = 20;

    private static final Duration DELETION_RETRY_MIN = Duration.ofMillis(100);
    private static final Duration DELETION_RETRY_MAX = Duration.ofSeconds(5);

    /** Beyond it the server's counter ends; when the queue has run empty, its container goes and the count starts over. */
    private static final long SEQUENCE_MAX = 2_000_000_000;

    private final ZooKeeperContext context;
    private final LockKey key;
    private final Owner owner;
    private final String queuePath;
    private final SerialTasks tasks;
    private final NodeTimer timer;

    private volatile State state = State.ABSENT;
    private volatile @Nullable Session session;
    private volatile @Nullable String path;

    /** Whether the node shares the lock. */
    private volatile boolean shared;

    private volatile @Nullable Written written;

    /** The node before this one that is watched. */
    private volatile @Nullable String watched;

    /** Whether the watched node is the head, and the last that this one has to wait for. */
    private volatile boolean isNext;

    /** Whether {@link #written} is newer than every write of those that had the lock before. */
    private volatile boolean hasNewestWrite;

    /** Whether a caller asked for a place in the queue. */
    private volatile boolean keepsPlace;

    /** Whether the lock was offered, and is not taken yet. */
    private volatile boolean offered;

    /** Whether the latest reading of the queue found this node at the head. */
    private volatile boolean headSeen;

    /** Whether others were behind this node when the queue was read, or may have come until the lock was offered. */
    private volatile boolean othersSeen;

    /** Whether others wait behind the granted node. */
    private volatile boolean contended;

    /** Whether the granted node still has to get its watch, by {@link #check()}. */
    private volatile boolean unwatched;

    /** Whether the queue has changed since it was read last. */
    private volatile boolean queueChanged;

    private volatile long grantedSinceMillis;
    private volatile Duration deletionRetry = DELETION_RETRY_MIN;

    /** Whether the server may still have a node of a session that has ended here. */
    private volatile boolean leftBehind;

    /** What the node takes of {@link Session#sizeLimit()}. Used by tasks only. */
    private int sizeReserved;

    LockNode(ZooKeeperContext context, LockKey key, Owner owner, Consumer<LockNode> onRetired) {
        this.context = context;
        this.key = key;
        this.owner = owner;
        this.queuePath = context.paths().node(key);
        this.timer = new NodeTimer(context.timer());
        this.tasks = new SerialTasks(() -> state == State.ABSENT && !leftBehind, () -> onRetired.accept(this));
    }

    // ---- calls of the store

    /** Null if this object has retired and a fresh one must be asked. */
    @Nullable
    CompletableFuture<AcquireResult> acquire(AcquireCommand command, CompletableFuture<?> call) {
        return tasks.run(() -> acquire(new Attempt(command, call)));
    }

    /** Null if this object has retired, with its node. */
    @Nullable
    CompletableFuture<ReleaseOutcome> release(Duration keepFor, CompletableFuture<?> call) {
        return tasks.run(() -> releaseNow(keepFor, call));
    }

    /** The path of the node if it has the lock; null otherwise. */
    @Nullable
    String grantedPath(Session current) {
        return state == State.GRANTED && session == current ? path : null;
    }

    /** Whether others wait behind the granted node; reads the queue only if there were any. Called by renewals. */
    CompletionStage<Boolean> isContended(Session current) {
        if (!contended) {
            return NOTHING;
        }
        return watchedQueue(current).thenApply(children -> {
            contended = LockQueue.of(children).waiting() > 0;
            return contended;
        });
    }

    // ---- events

    @Override
    public void process(WatchedEvent event) {
        switch (event.getType()) {
            case NodeChildrenChanged -> {
                queueChanged = true;
                if (state == State.GRANTED && !contended && !unwatched) {
                    inBackground(this::readContention);
                }
            }
            case NodeDataChanged -> {
                hasNewestWrite = false;
                String head = event.getPath();
                inBackground(() -> head.equals(watched) ? followHead(head) : NOTHING);
            }
            case NodeDeleted -> {
                String gone = event.getPath();
                if (gone.equals(path)) {
                    inBackground(() -> gone.equals(path) ? nodeIsGone() : NOTHING);
                } else if (gone.equals(watched)) {
                    if (queueChanged) { // by others: that this one has gone is told later
                        othersSeen = true;
                    }
                    inBackground(() -> gone.equals(watched) ? moveUp() : NOTHING);
                }
            }
            case None -> {
                // connections and sessions are told to LockNodes, but not in order with the other events
                if (event.getState() != KeeperState.SyncConnected) {
                    hasNewestWrite = false; // a write of the head may be missed
                }
            }
            default -> {
                // not watched
            }
        }
    }

    /** The connection is back; what was to be deleted need not wait longer. */
    void onConnected() {
        onSessionOver(); // if it is a new one
        if (state == State.GIVEN_UP) {
            inBackground(() -> giveUpIf(State.GIVEN_UP));
        }
        inBackground(this::deleteLeftovers);
    }

    void onSessionOver() {
        Session current = session;
        if (current != null && !current.isAlive()) {
            inBackground(() -> current == session ? nodeIsGone() : NOTHING);
        }
    }

    /** A renewal has found that there is no such node. */
    void onLost(String lostPath) {
        inBackground(() -> {
            if (lostPath.equals(path)) {
                forget();
            }
            return NOTHING;
        });
    }

    /** The store is closed: what is held stays, without watches; what only waits is given up. */
    void onClose() {
        if (state != State.GRANTED) {
            inBackground(() -> state == State.GRANTED ? NOTHING : giveUp());
        }
        Session current = session;
        String own = path;
        String before = watched;
        if (current == null || own == null || !current.isAlive()) {
            return;
        }
        current.removeWatch(queuePath, this);
        if (before != null) {
            current.removeWatch(before, this);
        }
        if (contended) {
            current.removeWatch(own, this);
        }
    }

    /** Has an offer timed, and a grant watched, if they last. */
    private void checkLater() {
        context.checks().add(() -> {
            if (offered || unwatched) {
                inBackground(this::check);
            }
        });
    }

    private CompletionStage<?> check() {
        Session current = session;
        if (state == State.QUEUED && offered) {
            later(context.offer(), this::giveUp);
        } else if (state == State.GRANTED && unwatched && current != null) {
            unwatched = false;
            return contended ? watchOwnEnd(current) : readContention();
        }
        return NOTHING;
    }

    // ---- acquiring

    private CompletionStage<AcquireResult> acquire(Attempt attempt) {
        attempt.nextRound();
        return context.connection().session(attempt.call).thenCompose(current -> {
            attempt.requireTime();
            if (session != current) {
                forget(); // with its session
            }
            return switch (state) {
                case ABSENT -> context.containers().acl(current).thenCompose(acl -> create(current, acl, attempt));
                case UNKNOWN, GIVEN_UP -> findNode(current).thenCompose(found -> acquire(attempt));
                case QUEUED ->
                    headSeen
                            ? takeSeenHead(current, attempt)
                            : offered ? takeOffer(current, attempt) : findPlace(current, attempt, null);
                case GRANTED -> takeIfHead(current, attempt);
            };
        });
    }

    private CompletionStage<AcquireResult> create(Session current, List<ACL> acl, Attempt attempt) {
        NodeData data = data(current, attempt);
        byte[] bytes = data.bytes();
        shared = attempt.command.shared();
        String pathPrefix = queuePath + "/" + NodeName.prefix(owner, shared);
        sizeReserved = current.sizeLimit().reserve(pathPrefix);
        session = current;
        state = State.UNKNOWN;
        long sentNanos = context.nanoTime().getAsLong();
        CompletableFuture<Session.Created> creation = current.createInQueue(pathPrefix, bytes, acl);
        CompletableFuture<Session.Children> listing =
                context.uncontended().expectFirst(current, queuePath) ? null : watchedQueue(current);
        return Stages.flat(creation.handle((created, failure) -> {
            if (failure == null) {
                path = created.path();
                state = State.QUEUED;
                remember(current, new Written(data, sentNanos, created.stat()));
                return judgeCreated(current, attempt, created, listing);
            }
            if (!ZooKeeperFailures.mayHaveHappened(failure)) {
                forget();
            }
            return ZooKeeperFailures.is(failure, Code.NONODE)
                    ? context.containers().create(current, key).thenCompose(made -> acquire(attempt))
                    : CompletableFuture.<AcquireResult>failedStage(failure);
        }));
    }

    /** @param listing what was sent right behind the creation, if anything */
    private CompletionStage<AcquireResult> judgeCreated(
            Session current,
            Attempt attempt,
            Session.Created created,
            @Nullable CompletableFuture<Session.Children> listing) {
        if (listing != null) {
            return listing.thenCompose(children -> judgePlace(current, attempt, children, created.stat()));
        }
        long sequence = NodeName.sequenceOf(created.path());
        if (sequence <= SEQUENCE_MAX && context.uncontended().isFirst(current, queuePath, sequence)) {
            unwatched = true;
            return granted(current, attempt, created.stat(), false);
        }
        return findPlace(current, attempt, created.stat());
    }

    /** @param created what the server says of the node if it was created right before */
    private CompletionStage<AcquireResult> findPlace(Session current, Attempt attempt, @Nullable Stat created) {
        return Stages.flat(watchedQueue(current)
                .handle((children, failure) -> failure == null
                        ? judgePlace(current, attempt, children, created)
                        : afterFailure(attempt, failure)));
    }

    /** @param created what the server says of the node if it was created right before the queue was read */
    private CompletionStage<AcquireResult> judgePlace(
            Session current, Attempt attempt, Session.Children children, @Nullable Stat created) {
        LockQueue queue = queue(current, children);
        int place = queue.placeOf(requirePath());
        if (place < 0) {
            forget(); // deleted by an operator
            return acquire(attempt);
        }
        if (queue.at(place).sequence() > SEQUENCE_MAX) {
            inBackground(() -> giveUpIf(State.QUEUED));
            throw new LockStoreException(
                    "The counter of lock '%s' is exhausted; it resets once the lock has had no holder or waiter for a minute"
                            .formatted(key));
        }
        boolean newest = created != null && children.stat().getPzxid() == created.getCzxid();
        if (queue.placeBlocking(place) >= 0) {
            return waitInQueue(current, attempt, queue, place, newest);
        }
        if (created != null && newest) {
            return granted(current, attempt, created, false);
        }
        othersSeen = queue.waiting() > 0;
        return takeSeenHead(current, attempt);
    }

    /** Takes the lock for a node that the latest reading found at the head. */
    private CompletionStage<AcquireResult> takeSeenHead(Session current, Attempt attempt) {
        return Stages.flat(write(current, data(current, attempt))
                .handle((stat, failure) -> failure == null
                        ? granted(current, attempt, stat, othersSeen)
                        : afterFailure(attempt, failure)));
    }

    /** Takes the lock for a node that was next when the head ended: by its latest write, if that is good enough. */
    private CompletionStage<AcquireResult> takeOffer(Session current, Attempt attempt) {
        Written latest = written;
        if (!hasNewestWrite || latest == null || !latest.isFor(attempt.command)) {
            return takeIfHead(current, attempt);
        }
        long leaseNanos = current.lease().toNanos();
        long ageNanos = context.nanoTime().getAsLong() - latest.sentNanos();
        if (ageNanos > leaseNanos / WRITE_AGE_PART) {
            return takeIfHead(current, attempt);
        }
        unwatched = true;
        // twice the age: of each lease holders use a part only, which would leave a part of the age out
        Duration lease = Duration.ofNanos(leaseNanos - 2 * ageNanos);
        return granted(current, attempt, latest.stat(), othersSeen, lease);
    }

    /** Takes the lock for a node that was offered it or has it already: reads the queue and writes at the same time. */
    private CompletionStage<AcquireResult> takeIfHead(Session current, Attempt attempt) {
        CompletableFuture<Session.Children> listing = watchedQueue(current);
        return Stages.flat(write(current, data(current, attempt)).handle((stat, failure) -> {
            if (failure != null) {
                return afterFailure(attempt, failure);
            }
            return listing.thenCompose(children -> {
                LockQueue queue = queue(current, children);
                return queue.isUnblocked(requirePath())
                        ? granted(current, attempt, stat, queue.waiting() > 0)
                        : judgePlace(current, attempt, children, null);
            });
        }));
    }

    /** Begins anew if the node, or the queue with it, was deleted by an operator. */
    private CompletionStage<AcquireResult> afterFailure(Attempt attempt, Throwable failure) {
        if (!ZooKeeperFailures.is(failure, Code.NONODE)) {
            return CompletableFuture.failedStage(failure);
        }
        forget();
        return acquire(attempt);
    }

    private CompletionStage<AcquireResult> granted(Session current, Attempt attempt, Stat confirmed, boolean others) {
        return granted(current, attempt, confirmed, others, current.lease());
    }

    /** @param confirmed what the server says of the node since the write that the grant rests on */
    private CompletionStage<AcquireResult> granted(
            Session current, Attempt attempt, Stat confirmed, boolean others, Duration lease) {
        Written latest = written;
        if (latest != null && !context.signs().cover(current.lease(), latest.sentNanos())) {
            return takeLater(current, attempt);
        }
        long firstToken = FencingTokens.first(confirmed.getMzxid());
        if (state != State.GRANTED) {
            grantedSinceMillis = confirmed.getMtime();
        }
        state = State.GRANTED;
        offered = false;
        headSeen = false;
        watched = null;
        timer.stop();
        contended = others;
        if (others) {
            unwatched = true; // the queue may be watched, but not the end of the node
        }
        if (unwatched) {
            checkLater();
        } else if (queueChanged) {
            inBackground(this::readContention);
        }
        return CompletableFuture.completedStage(new AcquireResult.Granted(
                firstToken, FencingTokens.last(confirmed.getMzxid(), attempt.tokens()), others, lease));
    }

    /** For a node at the head whose session may be about to end, see {@link SignsOfLife}: writes it again a little later. */
    private CompletionStage<AcquireResult> takeLater(Session current, Attempt attempt) {
        state = State.QUEUED;
        headSeen = true;
        offered = false;
        timer.stop();
        CompletableFuture<Boolean> pause = new CompletableFuture<>();
        context.timer()
                .schedule(
                        () -> pause.complete(true),
                        current.lease().toNanos() / SIGN_POLLS_IN_LEASE,
                        TimeUnit.NANOSECONDS);
        return pause.thenCompose(over -> {
            attempt.requireTime();
            return takeSeenHead(current, attempt);
        });
    }

    private NodeData data(Session current, Attempt attempt) {
        return new NodeData(
                attempt.tokens(),
                current.lease().toMillis(),
                state == State.GRANTED ? grantedSinceMillis : 0,
                LockPaths.isHashed(key) ? key.encodedKey() : "",
                attempt.command.holder());
    }

    private CompletionStage<Stat> write(Session current, NodeData data) {
        long sentNanos = context.nanoTime().getAsLong();
        return current.setData(requirePath(), data.bytes()).thenApply(stat -> {
            remember(current, new Written(data, sentNanos, stat));
            return stat;
        });
    }

    private void remember(Session current, Written latest) {
        written = latest;
        context.signs().answered(current.lease(), latest.sentNanos());
    }

    // ---- waiting in the queue

    /** @param newest whether the latest write of the node is newer than the end of all that had the lock before the head */
    private CompletionStage<AcquireResult> waitInQueue(
            Session current, Attempt attempt, LockQueue queue, int place, boolean newest) {
        state = State.QUEUED;
        if (offered) { // the offer did not hold: its timer must not end the place
            offered = false;
            timer.stop();
        }
        if (!attempt.command.queue() && !keepsPlace) {
            inBackground(() -> keepsPlace ? NOTHING : giveUpIf(State.QUEUED));
            return CompletableFuture.completedStage(new AcquireResult.Busy(POLL_WITHOUT_PLACE));
        }
        keepsPlace = true;
        AcquireResult busy = new AcquireResult.Busy(POLL.multipliedBy(Math.min(place, POLL_PLACES_MAX)));
        return watchBefore(current, queue, place, newest)
                .thenCompose(there -> there ? CompletableFuture.completedStage(busy) : acquire(attempt));
    }

    /** Watches the node whose end concerns this one next; false if that has just gone. */
    private CompletionStage<Boolean> watchBefore(Session current, LockQueue queue, int place, boolean newest) {
        int blocking = queue.placeBlocking(place);
        boolean next = blocking == 0;
        String before = pathOf(queue.at(next || shared ? blocking : blocking - 1));
        othersSeen = queue.names().size() > place + 1;
        if (before.equals(watched) && next == isNext) {
            return CompletableFuture.completedStage(true);
        }
        watched = before;
        isNext = next;
        hasNewestWrite = false;
        return next && !shared ? followHead(current, before, newest) : isThere(current.watchEnd(before, this));
    }

    /** The head has written its node, which it rarely does, and only while nobody waits, or in a released version. */
    private CompletionStage<Boolean> followHead(String head) {
        Session current = session;
        if (state != State.QUEUED || current == null) {
            return NOTHING;
        }
        return followHead(current, head, false)
                .thenCompose(there -> there ? CompletableFuture.completedStage(true) : moveUp());
    }

    /**
     * Watches the head for writes and for its end, after the latest write of this node has become newer than all that had the lock before.
     */
    private CompletionStage<Boolean> followHead(Session current, String head, boolean newest) {
        Written latest = written;
        if (!newest && latest != null) {
            write(current, latest.data()); // answered before the look at the head; if it fails, it is missing there
        }
        CompletableFuture<Session.Data> look = current.data(head, this).thenApply(found -> {
            Written own = written;
            hasNewestWrite = own != null
                    && (newest || own != latest)
                    && own.stat().getMzxid() > found.stat().getMzxid();
            return found;
        });
        return isThere(look)
                .thenCompose(there -> there && newest && !hasNewestWrite
                        ? followHead(current, head, false) // the head has written meanwhile
                        : CompletableFuture.completedStage(there));
    }

    /** Whether a node was there to be watched. */
    private CompletionStage<Boolean> isThere(CompletableFuture<?> watch) {
        return Stages.flat(watch.handle((there, failure) -> {
            if (failure == null) {
                return CompletableFuture.completedStage(true);
            }
            watched = null;
            return ZooKeeperFailures.is(failure, Code.NONODE)
                    ? CompletableFuture.completedStage(false)
                    : CompletableFuture.<Boolean>failedStage(failure);
        }));
    }

    /** The watched node has gone: this node is the head now, or next, or waits for another one. */
    private CompletionStage<Boolean> moveUp() {
        Session current = session;
        if (state != State.QUEUED || current == null) {
            return NOTHING;
        }
        watched = null;
        if (isNext) {
            return offer();
        }
        return watchedQueue(current).thenCompose(children -> {
            LockQueue queue = queue(current, children);
            int place = queue.placeOf(requirePath());
            if (place < 0) {
                return nodeIsGone();
            }
            if (queue.placeBlocking(place) >= 0) {
                return watchBefore(current, queue, place, false)
                        .thenCompose(there -> there ? CompletableFuture.completedStage(true) : moveUp());
            }
            headSeen = true;
            othersSeen = queue.waiting() > 0;
            return offer();
        });
    }

    private CompletionStage<Boolean> offer() {
        offered = true;
        checkLater();
        context.hints().offered(key, owner);
        return CompletableFuture.completedStage(true);
    }

    // ---- contention behind a granted node

    private CompletionStage<Boolean> readContention() {
        Session current = session;
        if (state != State.GRANTED || contended || current == null) {
            return NOTHING;
        }
        String own = requirePath();
        watchedQueue(current).whenComplete((children, failure) -> {
            if (failure == null) {
                inBackground(() -> own.equals(path) ? judgeContention(current, children) : NOTHING);
            } else if (ZooKeeperFailures.is(failure, Code.NONODE)) {
                // the server has removed the empty queue already
                inBackground(() -> own.equals(path) ? nodeIsGone() : NOTHING);
            }
        });
        return NOTHING; // a release does not wait for the answer
    }

    private CompletionStage<Boolean> judgeContention(Session current, Session.Children children) {
        LockQueue queue = queue(current, children);
        if (queue.placeOf(requirePath()) < 0) {
            return nodeIsGone();
        }
        contended = queue.waiting() > 0;
        if (!contended) {
            return NOTHING;
        }
        context.hints().contended(key, owner);
        return watchOwnEnd(current);
    }

    /** While others wait the queue is not watched any more, so the node watches its own end. */
    private CompletionStage<Boolean> watchOwnEnd(Session current) {
        String own = requirePath();
        current.watchEnd(own, this).whenComplete((there, failure) -> {
            if (ZooKeeperFailures.is(failure, Code.NONODE)) {
                inBackground(() -> own.equals(path) ? nodeIsGone() : NOTHING);
            }
        });
        return NOTHING;
    }

    // ---- releasing: the node is deleted, again and again until that is confirmed

    /** Without a connection it is begun all the same when the time of the call is over, and repeated then. */
    private CompletionStage<ReleaseOutcome> releaseNow(Duration keepFor, CompletableFuture<?> call) {
        Session current = session;
        if (current == null || !current.isAlive()) {
            return giveUp();
        }
        return context.connection()
                .session(call)
                .handle((ready, failure) -> failure)
                .thenCompose(ready -> state == State.GRANTED && !keepFor.isZero() ? keep(current, keepFor) : giveUp());
    }

    private CompletionStage<ReleaseOutcome> keep(Session current, Duration keepFor) {
        return Stages.flat(current.stat(requirePath()).handle((stat, failure) -> {
            if (failure == null) {
                later(keepFor, this::giveUp);
                return CompletableFuture.completedStage(ReleaseOutcome.RELEASED);
            }
            return afterFailedDeletion(failure);
        }));
    }

    /** For tasks that had to wait: an attempt in between may have taken up the node again, or got the lock with it. */
    private CompletionStage<?> giveUpIf(State expected) {
        return state == expected ? giveUp() : NOTHING;
    }

    private CompletionStage<ReleaseOutcome> giveUp() {
        Session current = session;
        if (state == State.ABSENT || current == null || !current.isAlive()) {
            return deleted(ReleaseOutcome.NOT_HELD);
        }
        timer.stop();
        if (state != State.GIVEN_UP) {
            deletionRetry = DELETION_RETRY_MIN;
        }
        State before = state;
        state = State.GIVEN_UP;
        String known = path;
        if (known == null) {
            return Stages.flat(findNode(current)
                    .handle((found, failure) -> failure == null ? giveUp() : afterFailedDeletion(failure)));
        }
        CompletionStage<Boolean> head = before == State.QUEUED
                ? current.children(queuePath, null)
                        .handle((children, failure) -> failure == null && isHead(current, children))
                : CompletableFuture.completedStage(true);
        boolean alone = before == State.GRANTED && !contended && !shared;
        if (!alone) {
            context.uncontended().forget(queuePath);
        }
        CompletableFuture<String> deletion =
                alone ? context.uncontended().delete(current, queuePath, known) : current.delete(known, -1);
        context.containers().used(current, queuePath);
        return Stages.flat(deletion.handle((done, failure) -> {
            if (failure != null) {
                return afterFailedDeletion(failure);
            }
            boolean first = head.toCompletableFuture().join(); // sent before, so it was answered before
            return deleted(first ? ReleaseOutcome.RELEASED : ReleaseOutcome.NOT_HELD);
        }));
    }

    private CompletionStage<ReleaseOutcome> afterFailedDeletion(Throwable failure) {
        if (ZooKeeperFailures.is(failure, Code.NONODE) || ZooKeeperFailures.is(failure, Code.SESSIONEXPIRED)) {
            return deleted(ReleaseOutcome.NOT_HELD);
        }
        if (state == State.GIVEN_UP) {
            later(deletionRetry, this::giveUp);
            Duration doubled = deletionRetry.multipliedBy(2);
            deletionRetry = doubled.compareTo(DELETION_RETRY_MAX) < 0 ? doubled : DELETION_RETRY_MAX;
        }
        return CompletableFuture.failedStage(failure);
    }

    private CompletionStage<ReleaseOutcome> deleted(ReleaseOutcome outcome) {
        forget();
        return CompletableFuture.completedStage(outcome);
    }

    private boolean isHead(Session current, Session.Children children) {
        try {
            return queue(current, children).isUnblocked(requirePath());
        } catch (LockStoreException e) {
            return false; // a foreign node among them
        }
    }

    /**
     * Looks for the node of this session whose creation or deletion was not answered, once all earlier writes can be seen. A node of the
     * same owner may be left of an older session, and ends with that.
     */
    private CompletionStage<Boolean> findNode(Session current) {
        current.sync(queuePath);
        return Stages.flat(current.children(queuePath, null).handle((children, failure) -> {
            if (failure != null && !ZooKeeperFailures.is(failure, Code.NONODE)) {
                return CompletableFuture.<Boolean>failedStage(failure);
            }
            List<NodeName> ofOwner = failure == null ? LockQueue.of(children).of(owner) : List.of();
            return ownedBy(current, ofOwner).thenApply(own -> {
                timer.stop();
                if (own.isEmpty()) {
                    forget();
                } else {
                    session = current;
                    path = own.get();
                    state = State.QUEUED;
                }
                return own.isPresent();
            });
        }));
    }

    private CompletionStage<Optional<String>> ownedBy(Session current, List<NodeName> candidates) {
        CompletionStage<Optional<String>> found = CompletableFuture.completedStage(Optional.empty());
        for (NodeName candidate : candidates) {
            String candidatePath = pathOf(candidate);
            found = found.thenCombine(
                    current.owns(candidatePath), (before, own) -> own ? Optional.of(candidatePath) : before);
        }
        return found;
    }

    // ---- the node and its queue

    /** The node was deleted by somebody else; if it had the lock, the holder is told. */
    private CompletionStage<Boolean> nodeIsGone() {
        boolean lost = state == State.GRANTED;
        Session last = session;
        forget();
        if (lost) {
            // in a session that goes on only somebody else can have deleted the node
            boolean byForce = last != null && last.isAlive();
            context.hints().lost(key, owner, byForce ? LockLostReason.FORCED_RELEASE : LockLostReason.RECORD_GONE);
        }
        return CompletableFuture.completedStage(lost);
    }

    /** There is no node any more. */
    private void forget() {
        timer.stop();
        Session last = session;
        if (last != null) {
            last.sizeLimit().giveBack(sizeReserved);
            sizeReserved = 0;
            if (state != State.GRANTED && !last.isAlive()) {
                leftBehind = true;
                inBackground(this::deleteLeftovers);
            }
        }
        state = State.ABSENT;
        session = null;
        path = null;
        written = null;
        watched = null;
        hasNewestWrite = false;
        keepsPlace = false;
        offered = false;
        headSeen = false;
        contended = false;
        unwatched = false;
    }

    /** Deletes this owner's nodes of former sessions, or waits for the next connection. An owner with a new node does so in {@link #queue}. */
    private CompletionStage<Boolean> deleteLeftovers() {
        if (!leftBehind || state != State.ABSENT) {
            leftBehind = false;
            return NOTHING;
        }
        return context.connection()
                .session(CompletableFuture.completedFuture(true))
                .thenCompose(current -> current.children(queuePath, null)
                        .thenCompose(children -> CompletableFuture.allOf(LockQueue.of(children).of(owner).stream()
                                .map(name -> current.delete(pathOf(name), -1))
                                .toArray(CompletableFuture<?>[]::new))))
                .handle((done, failure) -> {
                    leftBehind = failure != null && !ZooKeeperFailures.is(failure, Code.NONODE);
                    return true;
                });
    }

    private String requirePath() {
        String known = path;
        if (known == null) {
            throw new IllegalStateException("Lock '%s' has no node in state %s".formatted(key, state));
        }
        return known;
    }

    /** Reads the queue, and watches it from then on. */
    private CompletableFuture<Session.Children> watchedQueue(Session current) {
        return current.children(queuePath, this).thenApply(children -> {
            queueChanged = false; // what was told before is in the answer
            return children;
        });
    }

    /**
     * The queue without what older sessions of this owner have left in it. The server may keep that for another time-out or two, and
     * all behind it would wait so long, so it is deleted.
     */
    private LockQueue queue(Session current, Session.Children children) {
        LockQueue queue = LockQueue.of(children);
        String own = requirePath();
        List<NodeName> left = queue.of(owner).stream()
                .filter(name -> !pathOf(name).equals(own))
                .toList();
        left.forEach(name -> current.delete(pathOf(name), -1));
        return left.isEmpty() ? queue : queue.without(left);
    }

    private String pathOf(NodeName name) {
        return queuePath + "/" + name.text();
    }

    // ---- tasks

    private void inBackground(Supplier<? extends CompletionStage<?>> task) {
        tasks.run(() -> task.get().thenApply(ignored -> true));
    }

    /** Runs a task later, unless another one takes its place, or the timer is stopped. */
    private void later(Duration delay, Supplier<? extends CompletionStage<?>> task) {
        timer.stop();
        int number = timer.number() + 1;
        timer.start(delay, () -> inBackground(() -> number == timer.number() ? task.get() : NOTHING));
    }

    /** One call of the store to acquire the lock, which may read the queue several times. Confined to one task. */
    private static final class Attempt {

        /** Each time but the first, somebody else has changed the queue in between, or a container had to be made. */
        private static final int ROUNDS_MAX = 20;

        private final AcquireCommand command;
        private final CompletableFuture<?> call;
        private int rounds;

        Attempt(AcquireCommand command, CompletableFuture<?> call) {
            this.command = command;
            this.call = call;
        }

        int tokens() {
            return FencingTokens.reserved(command.tokens());
        }

        /** To be called before something is sent: nobody waits for it any more when the time of the call is over. */
        void requireTime() {
            if (call.isDone()) {
                throw new LockStoreException(
                        "The timeout expired before lock %s was requested".formatted(command.key()));
            }
        }

        void nextRound() {
            if (++rounds > ROUNDS_MAX) {
                throw new LockStoreException("The queue of lock %s changed %d times while it was being read"
                        .formatted(command.key(), ROUNDS_MAX));
            }
        }
    }
}
