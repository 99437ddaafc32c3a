/**
 * Acceptors on independent Redis servers.
 *
 * <p>API: every public type.
 */
@NullMarked
package io.distlock.consensus.redis;

import org.jspecify.annotations.NullMarked;
