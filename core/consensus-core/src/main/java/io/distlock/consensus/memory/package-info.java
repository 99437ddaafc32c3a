/**
 * Acceptors that keep nothing: for tests and demonstrations.
 *
 * <p>API: every public type.
 */
@NullMarked
package io.distlock.consensus.memory;

import org.jspecify.annotations.NullMarked;
