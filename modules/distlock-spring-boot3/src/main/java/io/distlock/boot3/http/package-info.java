/**
 * Connects transactions to the HTTP clients and the embedded Tomcat of Spring Boot 3.5.
 *
 * <p>Internal: all of it may change.
 */
@NullMarked
package io.distlock.boot3.http;

import org.jspecify.annotations.NullMarked;
