/**
 * Health contributors for Spring Boot 3.5.
 *
 * <p>Internal: all of it may change.
 */
@NullMarked
package io.distlock.boot3.health;

import org.jspecify.annotations.NullMarked;
