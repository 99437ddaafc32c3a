/** Runs the applications in {@code src/test/applications}, which do not know distlock, before and after they adopt it. */
@NullMarked
package io.distlock.adoption;

import org.jspecify.annotations.NullMarked;
