/** What a fault costs callers: failed orders, and pauses in the sales of a locked item. */
@NullMarked
package io.distlock.benchmarks.faults;

import org.jspecify.annotations.NullMarked;
