/**
 * A page for operators, which shows what the endpoints of locks, transactions and consensus answer.
 *
 * <p>API: {@link ConsoleAutoConfiguration}; the rest may change.
 */
@NullMarked
package io.distlock.console;

import org.jspecify.annotations.NullMarked;
