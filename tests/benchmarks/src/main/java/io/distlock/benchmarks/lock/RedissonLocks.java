package io.distlock.benchmarks.lock;

import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Redisson's {@code RLock}, renewed by its watchdog. */
final class RedissonLocks implements LockClient {

    private final RedissonClient client;

    RedissonLocks(String uri) {
        this(singleServer(uri));
    }

    RedissonLocks(Config config) {
        this.client = Redisson.create(config);
    }

    private static Config singleServer(String uri) {
        Config config = new Config();
        // the other connections open when they are needed: a hundred clients would begin with thousands
        config.useSingleServer().setAddress(uri).setConnectionMinimumIdleSize(1);
        return config;
    }

    @Override
    public void run(String key, Runnable section) {
        RLock lock = client.getLock("redisson:" + key);
        lock.lock();
        try {
            section.run();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        client.shutdown();
    }
}
