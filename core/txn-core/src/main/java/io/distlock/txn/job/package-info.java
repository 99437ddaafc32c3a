/** Reporting for work that runs in the background. Not API. */
@NullMarked
package io.distlock.txn.job;

import org.jspecify.annotations.NullMarked;
