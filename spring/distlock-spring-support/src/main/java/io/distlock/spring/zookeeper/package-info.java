/**
 * Makes clients of ZooKeeper for the stores and logs of an application that has none of its own.
 *
 * <p>Internal: all.
 */
@NullMarked
package io.distlock.spring.zookeeper;

import org.jspecify.annotations.NullMarked;
