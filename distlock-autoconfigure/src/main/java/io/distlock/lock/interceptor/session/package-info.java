/**
 * Makes reads under a lock fresh, and keeps data that a session cached before it from being written back.
 *
 * <p>Internal: all.
 */
@NullMarked
package io.distlock.lock.interceptor.session;

import org.jspecify.annotations.NullMarked;
