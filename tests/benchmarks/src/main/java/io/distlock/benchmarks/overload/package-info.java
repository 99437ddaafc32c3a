/** Goodput past saturation, when all orders take one popular item. */
@NullMarked
package io.distlock.benchmarks.overload;

import org.jspecify.annotations.NullMarked;
