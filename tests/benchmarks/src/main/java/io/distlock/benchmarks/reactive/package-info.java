/**
 * The cost of distlock, and of Reactor's context propagation, for a WebFlux request without a transaction.
 *
 * <p>Internal: the whole package may change.
 */
@NullMarked
package io.distlock.benchmarks.reactive;

import org.jspecify.annotations.NullMarked;
