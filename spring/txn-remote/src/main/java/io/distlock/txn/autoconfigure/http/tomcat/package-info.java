/**
 * Threads for phase-two commands and log queries in an embedded Tomcat whose request threads are all busy.
 *
 * <p>API: {@link HttpBranchTomcatAutoConfiguration}; the rest may change.
 */
@NullMarked
package io.distlock.txn.autoconfigure.http.tomcat;

import org.jspecify.annotations.NullMarked;
