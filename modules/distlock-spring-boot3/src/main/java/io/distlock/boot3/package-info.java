/**
 * Orders the auto-configurations of the starters on Spring Boot 3.5, and rejects what is not supported there.
 *
 * <p>Internal: all of it may change.
 */
@NullMarked
package io.distlock.boot3;

import org.jspecify.annotations.NullMarked;
