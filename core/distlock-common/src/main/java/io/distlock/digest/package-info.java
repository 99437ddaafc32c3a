/**
 * Hashes that become part of stored names and IDs.
 *
 * <p>Internal: all of it may change.
 */
@NullMarked
package io.distlock.digest;

import org.jspecify.annotations.NullMarked;
