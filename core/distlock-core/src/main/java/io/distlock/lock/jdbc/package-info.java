/**
 * Locks in a database: a row per lock, which each step reads and then writes if nobody else has changed it meanwhile.
 *
 * <p>API: every public type.
 */
@NullMarked
package io.distlock.lock.jdbc;

import org.jspecify.annotations.NullMarked;
