/**
 * A decision log in the memory of one process, for tests: it forgets everything with the process.
 *
 * <p>API: every public type.
 */
@NullMarked
package io.distlock.txn.log.memory;

import org.jspecify.annotations.NullMarked;
