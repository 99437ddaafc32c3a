/**
 * Reads settings as people write them, and names the property where one is refused.
 *
 * <p>Internal: all.
 */
@NullMarked
package io.distlock.spring.settings;

import org.jspecify.annotations.NullMarked;
