/** Several Spring Boot services in one JVM, on a real database. The subpackages have the tests, and this one their shared fixtures. */
@NullMarked
package io.distlock.microservices;

import org.jspecify.annotations.NullMarked;
