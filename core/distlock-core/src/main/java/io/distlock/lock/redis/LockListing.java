package io.distlock.lock.redis;

import io.distlock.concurrent.Stages;
import io.distlock.lock.LockKey;
import io.distlock.lock.redis.RedisConnections.NodeConnection;
import io.distlock.lock.spi.LockPage;
import io.distlock.lock.spi.LockRecord;
import io.lettuce.core.KeyScanCursor;
import io.lettuce.core.ScanArgs;
import io.lettuce.core.ScanCursor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * Lists locks with SCAN, one master after the other. A page reads a bounded part of the keys, so it may be short or empty
 * and still not be the last. Thread-safe.
 */
record LockListing(RedisConnections connections, KeySpace keySpace, LockScripts scripts) {

    private static final int ROUNDS_MAX = 20;
    private static final int KEYS_PER_ROUND_MIN = 100;
    private static final int KEYS_PER_SPARSE_ROUND = 1000;

    CompletionStage<LockPage> page(RedisCalls.Call<?> call, Optional<ListCursor> cursor, int limit) {
        return connections.masters().thenCompose(masters -> {
            Optional<ListCursor> from = cursor.isPresent()
                    ? cursor.get().existing(masters)
                    : masters.stream().findFirst().map(ListCursor::startOf);
            return scan(new Page(call, masters, limit), from, ROUNDS_MAX);
        });
    }

    private CompletionStage<LockPage> scan(Page page, Optional<ListCursor> from, int rounds) {
        if (from.isEmpty() || rounds == 0 || page.isFull()) {
            return CompletableFuture.completedFuture(new LockPage(page.locks, from.map(ListCursor::toString)));
        }
        ListCursor cursor = from.get();
        return connections
                .master(cursor.master())
                .thenCompose(master -> keysFrom(page, master, cursor))
                .thenCompose(keys -> inspectAll(page, keys)
                        .thenCompose(done -> scan(page, cursor.next(keys.getCursor(), page.masters), rounds - 1)));
    }

    private CompletionStage<KeyScanCursor<String>> keysFrom(Page page, NodeConnection master, ListCursor cursor) {
        page.call.requireTime();
        ScanArgs args = ScanArgs.Builder.matches(keySpace.recordPattern()).limit(page.keysPerRound());
        return page.call.track(master, master.commands().scan(ScanCursor.of(cursor.scan()), args));
    }

    private CompletionStage<Void> inspectAll(Page page, KeyScanCursor<String> keys) {
        List<String> names = keys.getKeys();
        page.isSparse = names.isEmpty() && !keys.isFinished(); // the next master may be full of locks
        List<LockKey> locks = names.stream()
                .flatMap(name -> keySpace.parseRecord(name).stream())
                .toList();
        return Stages.all(locks, key -> page.call.send(scripts.inspect(key)).exceptionally(LockListing::ifForeign))
                .thenAccept(found -> found.forEach(lock -> lock.ifPresent(page.locks::add)));
    }

    /** A key of another program under our prefix is no lock. */
    private static Optional<LockRecord> ifForeign(Throwable failure) {
        if (RedisFailures.hasCode(failure, "WRONGTYPE") || RedisFailures.hasCode(failure, "DISTLOCK")) {
            return Optional.empty();
        }
        throw new CompletionException(Stages.cause(failure));
    }

    /** A page under way; its rounds come one after the other. */
    private static final class Page {

        private final RedisCalls.Call<?> call;
        private final List<String> masters;
        private final int limit;
        private final List<LockRecord> locks = new ArrayList<>();
        private boolean isSparse;

        Page(RedisCalls.Call<?> call, List<String> masters, int limit) {
            this.call = call;
            this.masters = masters;
            this.limit = limit;
        }

        /** After a round without a lock most keys are unrelated, so a larger step does not overfill the page. */
        int keysPerRound() {
            return isSparse ? KEYS_PER_SPARSE_ROUND : Math.max(KEYS_PER_ROUND_MIN, limit - locks.size());
        }

        boolean isFull() {
            return locks.size() >= limit;
        }
    }
}
