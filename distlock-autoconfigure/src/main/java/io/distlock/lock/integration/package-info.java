/**
 * Locks for the components of Spring Integration.
 *
 * <p>API: every public type.
 */
@NullMarked
package io.distlock.lock.integration;

import org.jspecify.annotations.NullMarked;
