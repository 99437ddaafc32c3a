/**
 * Fencing of what an application writes with Spring Data.
 *
 * <p>API: every public type.
 */
@NullMarked
package io.distlock.lock.data;

import org.jspecify.annotations.NullMarked;
