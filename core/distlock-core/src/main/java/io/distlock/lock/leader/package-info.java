/**
 * Leader election: one of several processes leads, as long as it holds a lock.
 *
 * <p>API: every public type.
 */
@NullMarked
package io.distlock.lock.leader;

import org.jspecify.annotations.NullMarked;
