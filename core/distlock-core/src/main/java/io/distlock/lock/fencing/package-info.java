/**
 * Checks of fencing tokens at the resource, where a late holder is stopped for good.
 *
 * <p>API: every public type.
 */
@NullMarked
package io.distlock.lock.fencing;

import org.jspecify.annotations.NullMarked;
