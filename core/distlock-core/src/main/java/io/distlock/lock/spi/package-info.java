/**
 * What a lock store implements: single, non-blocking steps on one lock, and the hints that it gives back.
 *
 * <p>API: every public type.
 */
@NullMarked
package io.distlock.lock.spi;

import org.jspecify.annotations.NullMarked;
