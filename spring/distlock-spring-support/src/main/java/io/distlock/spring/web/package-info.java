/**
 * Answers of web applications for exceptions.
 *
 * <p>Internal: all.
 */
@NullMarked
package io.distlock.spring.web;

import org.jspecify.annotations.NullMarked;
