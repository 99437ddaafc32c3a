/** A service that takes part in distributed transactions, implemented from docs/reference/remote-branches.md with HTTP and HMAC. */
@NullMarked
package io.distlock.samples.remotebranch;

import org.jspecify.annotations.NullMarked;
