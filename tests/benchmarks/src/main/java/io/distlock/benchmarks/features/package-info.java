/**
 * Times each feature through the bean or annotation that applications use, alongside a peer.
 *
 * <p>Internal: the whole package may change.
 */
@NullMarked
package io.distlock.benchmarks.features;

import org.jspecify.annotations.NullMarked;
