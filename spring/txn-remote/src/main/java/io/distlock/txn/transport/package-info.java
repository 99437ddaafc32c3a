/**
 * The SPI through which an RPC transport carries transactions between services.
 *
 * <p>API: every public type.
 */
@NullMarked
package io.distlock.txn.transport;

import org.jspecify.annotations.NullMarked;
