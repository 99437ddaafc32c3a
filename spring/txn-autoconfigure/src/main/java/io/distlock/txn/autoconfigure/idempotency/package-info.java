/**
 * Applies {@link io.distlock.txn.Idempotent} to Spring beans.
 *
 * <p>Internal: all.
 */
@NullMarked
package io.distlock.txn.autoconfigure.idempotency;

import org.jspecify.annotations.NullMarked;
