/**
 * Distributed locks as their users see them: requests, handles, the manager, the annotation and the exceptions.
 *
 * <p>API: every public type.
 */
@NullMarked
package io.distlock.lock;

import org.jspecify.annotations.NullMarked;
