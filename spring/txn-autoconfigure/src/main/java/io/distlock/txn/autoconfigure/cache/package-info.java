/**
 * Makes the caches of Spring, MyBatis and JPA follow the outcome of a distributed transaction.
 *
 * <p>Internal: all.
 */
@NullMarked
package io.distlock.txn.autoconfigure.cache;

import org.jspecify.annotations.NullMarked;
