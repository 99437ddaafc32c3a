/**
 * Health checks that are independent of the Spring Boot version, and their contributors for Spring Boot 4.
 *
 * <p>Internal: all of it may change.
 */
@NullMarked
package io.distlock.spring.health;

import org.jspecify.annotations.NullMarked;
