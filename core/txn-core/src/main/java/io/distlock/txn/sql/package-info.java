/**
 * Reads the text of SQL statements: what they can do, and which tables and settings they name.
 *
 * <p>Internal: all of it may change.
 */
@NullMarked
package io.distlock.txn.sql;

import org.jspecify.annotations.NullMarked;
