/**
 * What the starters of locks, transactions and consensus share: choosing beans by name, the life of engines,
 * set-ups that are refused, and what work on other threads takes along.
 *
 * <p>Internal: all.
 */
@NullMarked
package io.distlock.spring;

import org.jspecify.annotations.NullMarked;
