/** How HTTP and gRPC clients carry a transaction, or find that a service cannot join it. */
@NullMarked
package io.distlock.microservices.transports;

import org.jspecify.annotations.NullMarked;
