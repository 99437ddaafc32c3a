/**
 * Tests of code that uses distributed locks: processes on virtual time, faults of the store, and assertions.
 *
 * <p>API: every public type.
 */
@NullMarked
package io.distlock.lock.test;

import org.jspecify.annotations.NullMarked;
