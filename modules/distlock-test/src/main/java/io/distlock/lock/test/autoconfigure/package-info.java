/**
 * Locks without servers in the tests of Spring Boot applications.
 *
 * <p>API: every public type.
 */
@NullMarked
package io.distlock.lock.test.autoconfigure;

import org.jspecify.annotations.NullMarked;
