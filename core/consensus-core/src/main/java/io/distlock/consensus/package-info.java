/**
 * The application API for registers, whose changes a majority of independent servers agrees on.
 *
 * <p>API: every public type.
 */
@NullMarked
package io.distlock.consensus;

import org.jspecify.annotations.NullMarked;
