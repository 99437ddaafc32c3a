/**
 * SpEL expressions of annotations: parsing, validation at startup and evaluation.
 *
 * <p>Internal: all.
 */
@NullMarked
package io.distlock.spring.spel;

import org.jspecify.annotations.NullMarked;
