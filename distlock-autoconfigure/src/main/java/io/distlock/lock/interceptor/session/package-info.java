/**
 * Detects updates under a lock that are based on data which a session cached before the acquisition.
 *
 * <p>Internal: all.
 */
@NullMarked
package io.distlock.lock.interceptor.session;

import org.jspecify.annotations.NullMarked;
