/**
 * Decision logs on ZooKeeper.
 *
 * <p>API: {@link DistributedTransactionZooKeeperAutoConfiguration}, {@link ZooKeeperLogConnectionDetails}; the rest may change.
 */
@NullMarked
package io.distlock.txn.autoconfigure.zookeeper;

import org.jspecify.annotations.NullMarked;
