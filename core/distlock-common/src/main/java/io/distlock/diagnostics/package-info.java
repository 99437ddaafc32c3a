/**
 * Reports problems with an application's code or settings.
 *
 * <p>Internal: all of it may change.
 */
@NullMarked
package io.distlock.diagnostics;

import org.jspecify.annotations.NullMarked;
