/**
 * What the connection modes share: the application's databases as XA resources, their routes, and the limits of their pools.
 *
 * <p>Internal: all.
 */
@NullMarked
package io.distlock.txn.autoconfigure.database;

import org.jspecify.annotations.NullMarked;
