/**
 * Semaphores: a bounded number of holders at once, each with a lease.
 *
 * <p>API: every public type.
 */
@NullMarked
package io.distlock.lock.semaphore;

import org.jspecify.annotations.NullMarked;
