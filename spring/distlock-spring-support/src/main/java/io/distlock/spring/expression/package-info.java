/**
 * Values that the application supplies to the expressions of annotations.
 *
 * <p>API: every public type.
 */
@NullMarked
package io.distlock.spring.expression;

import org.jspecify.annotations.NullMarked;
