/**
 * Stores the arguments and results of TCC steps as JSON, and detects values that would not be read back.
 *
 * <p>Internal: all.
 */
@NullMarked
package io.distlock.txn.tcc.codec;

import org.jspecify.annotations.NullMarked;
