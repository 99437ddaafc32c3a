/** Records and compares the behavior of two versions of distlock, for {@code tests/compatibility/behavior}. */
@NullMarked
package io.distlock.behavior;

import org.jspecify.annotations.NullMarked;
