/**
 * Background threads, and blocking waits that are safe on threads which hold locks or transactions.
 *
 * <p>Internal: all of it may change.
 */
@NullMarked
package io.distlock.concurrent;

import org.jspecify.annotations.NullMarked;
