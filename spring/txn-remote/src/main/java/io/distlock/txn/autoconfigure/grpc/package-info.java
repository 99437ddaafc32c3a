/**
 * Transactions through unary gRPC calls, built on the transport SPI.
 *
 * <p>API: {@link GrpcBranchAutoConfiguration}; the rest may change.
 */
@NullMarked
package io.distlock.txn.autoconfigure.grpc;

import org.jspecify.annotations.NullMarked;
