/**
 * Inspects the application's data sources, derives connections from them, and orders schema initialization. Not API.
 *
 * <p>Internal: all.
 */
@NullMarked
package io.distlock.spring.jdbc;

import org.jspecify.annotations.NullMarked;
