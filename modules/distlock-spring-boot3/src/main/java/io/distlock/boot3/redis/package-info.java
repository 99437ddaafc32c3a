/**
 * Reads the Redis connection details of Spring Boot 3.5.
 *
 * <p>Internal: all of it may change.
 */
@NullMarked
package io.distlock.boot3.redis;

import org.jspecify.annotations.NullMarked;
