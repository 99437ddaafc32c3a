package io.distlock.lock.zookeeper;

import io.distlock.lock.LockKey;
import io.distlock.lock.spi.LockPage;
import io.distlock.lock.spi.LockRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/**
 * Reads one page of the locks: walks names, buckets and locks in their order, from the cursor on. The requests follow each other,
 * one batch at a time. A released lock leaves an empty container until the server removes it, so the work of a page is limited: it may be
 * short or empty without being the last.
 */
final class LockListing {

    /** How many listings of nodes one page may cost; beyond it a page is shorter than it could be. */
    private static final int LISTINGS_MAX = 300;

    /** After this many containers without a holder a page ends, also inside a bucket. */
    private static final int EMPTY_LOOKS_MAX = 5_000;

    /** How many locks are looked at together. */
    private static final int LOOKS_MAX = 100;

    private static final String LAST_BUCKET = "ff";
    private static final String FIRST_QUEUE_NODE = "=";

    private final Session session;
    private final LockPaths paths;
    private final Optional<ListCursor> from;
    private final int limit;
    private final Budget budget;

    private final Deque<String> names = new ArrayDeque<>();
    private final Deque<String> buckets = new ArrayDeque<>();
    private final Deque<String> queueNodes = new ArrayDeque<>();
    private final List<LockRecord> found = new ArrayList<>();
    private Optional<ListCursor> position;
    private String name = "";
    private String bucket = "";
    private int listings;
    private int emptyLooks;

    /**
     * The time of one page.
     *
     * @param call no further batch is sent once it has timed out or was canceled
     * @param isSpent whether the page should end now, to arrive before the timeout
     */
    record Budget(Future<?> call, BooleanSupplier isSpent) {}

    LockListing(Session session, LockPaths paths, Optional<ListCursor> from, int limit, Budget budget) {
        this.session = session;
        this.paths = paths;
        this.from = from;
        this.limit = limit;
        this.budget = budget;
        this.position = from;
    }

    CompletionStage<LockPage> page() {
        session.sync(paths.root()); // what is read behind it is no older than now
        return list(paths.root()).thenCompose(all -> {
            String first = from.map(ListCursor::name).orElse("");
            all.stream().filter(next -> next.compareTo(first) >= 0).forEach(names::add);
            return next();
        });
    }

    private CompletionStage<LockPage> next() {
        if (budget.call().isDone()) {
            return CompletableFuture.failedStage(new CancellationException());
        }
        if (isFull() && !position.equals(from)) {
            return CompletableFuture.completedStage(new LockPage(found, position.map(ListCursor::toString)));
        }
        if (!queueNodes.isEmpty()) {
            return look();
        }
        if (!buckets.isEmpty()) {
            return listBucket();
        }
        if (!names.isEmpty()) {
            return listName();
        }
        return CompletableFuture.completedStage(new LockPage(found, Optional.empty()));
    }

    private boolean isFull() {
        return found.size() >= limit
                || (listings >= LISTINGS_MAX && queueNodes.isEmpty())
                || emptyLooks >= EMPTY_LOOKS_MAX
                || budget.isSpent().getAsBoolean();
    }

    private CompletionStage<LockPage> listName() {
        name = names.remove();
        String first = from.filter(cursor -> cursor.name().equals(name))
                .map(ListCursor::bucket)
                .orElse("");
        return list(paths.root() + "/" + name).thenCompose(all -> {
            all.stream().filter(next -> next.compareTo(first) >= 0).forEach(buckets::add);
            if (all.isEmpty()) {
                skip(LAST_BUCKET);
            }
            return next();
        });
    }

    private CompletionStage<LockPage> listBucket() {
        bucket = buckets.remove();
        String last = from.filter(cursor -> cursor.name().equals(name))
                .filter(cursor -> cursor.bucket().equals(bucket))
                .map(ListCursor::queueNode)
                .orElse("");
        return list(paths.root() + "/" + name + "/" + bucket).thenCompose(all -> {
            all.stream().filter(next -> next.compareTo(last) > 0).forEach(queueNodes::add);
            if (all.isEmpty()) {
                skip(bucket);
            }
            return next();
        });
    }

    /** Advances the cursor over an empty container; otherwise a page of only such nodes would return the cursor it started from. */
    private void skip(String emptyBucket) {
        position = Optional.of(new ListCursor(name, emptyBucket, FIRST_QUEUE_NODE));
    }

    private CompletionStage<LockPage> look() {
        List<CompletableFuture<Optional<LockRecord>>> looks = new ArrayList<>();
        String last = "";
        while (!queueNodes.isEmpty() && looks.size() < Math.min(LOOKS_MAX, limit - found.size())) {
            last = queueNodes.remove();
            looks.add(record(last).toCompletableFuture());
        }
        position = Optional.of(new ListCursor(name, bucket, last));
        return CompletableFuture.allOf(looks.toArray(CompletableFuture[]::new)).thenCompose(done -> {
            looks.forEach(look -> look.join().ifPresentOrElse(found::add, () -> emptyLooks++));
            return next();
        });
    }

    private CompletionStage<Optional<LockRecord>> record(String queueNode) {
        String name = this.name;
        String path = paths.root() + "/" + name + "/" + bucket + "/" + queueNode;
        return HolderLookup.head(session, path)
                .thenApply(head -> head.flatMap(taken -> LockPaths.parse(name, queueNode)
                        .or(() -> hashed(name, taken))
                        .map(taken::toRecord)));
    }

    private static Optional<LockKey> hashed(String name, HolderLookup.Head head) {
        return LockPaths.key(name, head.data().hashedKey()).filter(LockPaths::isHashed);
    }

    private CompletionStage<List<String>> list(String path) {
        listings++;
        return ZooKeeperFailures.thenOrIfMissing(
                session.children(path, null),
                children -> CompletableFuture.completedStage(
                        children.names().stream().sorted().toList()),
                () -> CompletableFuture.completedStage(List.of()));
    }
}
