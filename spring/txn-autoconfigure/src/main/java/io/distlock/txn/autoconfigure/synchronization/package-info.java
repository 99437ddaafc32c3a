/**
 * Everything that depends on the internals of Spring's transaction synchronizations.
 *
 * <p>Internal: all.
 */
@NullMarked
package io.distlock.txn.autoconfigure.synchronization;

import org.jspecify.annotations.NullMarked;
