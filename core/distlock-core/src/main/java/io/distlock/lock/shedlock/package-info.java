/**
 * Locks for the jobs of ShedLock.
 *
 * <p>API: every public type.
 */
@NullMarked
package io.distlock.lock.shedlock;

import org.jspecify.annotations.NullMarked;
