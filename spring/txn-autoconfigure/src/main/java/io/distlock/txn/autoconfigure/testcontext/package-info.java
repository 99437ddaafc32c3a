/**
 * Defaults for the contexts of the Spring TestContext framework. A deployed application loads nothing from this package.
 *
 * <p>Internal: all of it may change.
 */
@NullMarked
package io.distlock.txn.autoconfigure.testcontext;

import org.jspecify.annotations.NullMarked;
