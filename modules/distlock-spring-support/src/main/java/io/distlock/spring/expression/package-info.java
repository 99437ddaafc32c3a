/**
 * Values that the application supplies to the expressions of annotations.
 */
@NullMarked
package io.distlock.spring.expression;

import org.jspecify.annotations.NullMarked;
