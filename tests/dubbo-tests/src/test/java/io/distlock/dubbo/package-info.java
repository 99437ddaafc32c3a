/** Transactions across real Dubbo services, with PostgreSQL and a ZooKeeper registry. */
package io.distlock.dubbo;
