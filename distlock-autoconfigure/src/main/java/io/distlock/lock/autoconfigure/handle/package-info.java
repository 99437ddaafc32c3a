/**
 * Determines which transactions a handle covers.
 *
 * <p>API: {@link DistlockHandleAutoConfiguration}; the rest may change.
 */
@NullMarked
package io.distlock.lock.autoconfigure.handle;

import org.jspecify.annotations.NullMarked;
