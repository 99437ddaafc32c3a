/**
 * Reporting for work that runs in the background.
 *
 * <p>Internal: all of it may change.
 */
@NullMarked
package io.distlock.txn.job;

import org.jspecify.annotations.NullMarked;
