package io.distlock.lock.zookeeper;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;

/**
 * What all nodes of a store share.
 *
 * @param timer runs short tasks, also those that are due after the store was closed
 * @param nanoTime monotonic clock
 * @param signs say whether a lock may be taken
 * @param offer how long the process at the head may take to ask for the lock before its node is deleted
 */
record ZooKeeperContext(
        ZooKeeperConnection connection,
        LockPaths paths,
        Containers containers,
        ScheduledExecutorService timer,
        LongSupplier nanoTime,
        SignsOfLife signs,
        DelayedChecks checks,
        UncontendedQueues uncontended,
        Hints hints,
        Duration offer) {}
