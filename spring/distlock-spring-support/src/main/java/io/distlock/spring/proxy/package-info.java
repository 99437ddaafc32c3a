/**
 * Finds annotations that have no effect, because a call bypasses the bean's proxy or the proxy ignores the annotation.
 *
 * <p>Internal: all.
 */
@NullMarked
package io.distlock.spring.proxy;

import org.jspecify.annotations.NullMarked;
