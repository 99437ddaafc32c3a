/**
 * What a kind of server has to offer to be an acceptor.
 *
 * <p>API: every public type.
 */
@NullMarked
package io.distlock.consensus.spi;

import org.jspecify.annotations.NullMarked;
