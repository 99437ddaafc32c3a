package io.distlock.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.RedisServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.lock.spi.LockStore;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LockListingIT {

    @Test
    void smallPageScansManyUnrelatedKeysButNotAll() {
        try (RedisServer redis = RedisServer.start();
                RedisClient client = RedisClient.create(redis.uri())) {
            client.setOptions(LockClients.options());
            redis.command("EVAL", "for i=1,30000 do redis.call('SET','cache:'..i,1) end return 1", "0");
            RedisLockStoreOptions options = RedisLockStoreIT.OPTIONS.withCommandTimeout(TestTimeout.LIMIT);
            try (LockStore store = RedisLockStore.create(client, RedisURI.create(redis.uri()), options)) {
                Optional<String> cursor = cursorAfter(store, Optional.empty());

                assertThat(cursor).isPresent();
                assertThat(cursorAfter(store, cursor)).isEmpty();
            }
        }
    }

    private static Optional<String> cursorAfter(LockStore store, Optional<String> cursor) {
        return store.list(cursor, 10).toCompletableFuture().join().nextCursor();
    }
}
