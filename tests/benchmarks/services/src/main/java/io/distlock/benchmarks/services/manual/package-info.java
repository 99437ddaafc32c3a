/**
 * Two-phase commit by hand, without a library: the limit for XA. It has no recovery, timeouts, signatures or cleanup.
 *
 * <p>Internal: the whole package may change.
 */
@NullMarked
package io.distlock.benchmarks.services.manual;

import org.jspecify.annotations.NullMarked;
