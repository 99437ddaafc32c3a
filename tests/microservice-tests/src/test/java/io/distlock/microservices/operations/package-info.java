/** Services as they are configured, deployed and operated. */
@NullMarked
package io.distlock.microservices.operations;

import org.jspecify.annotations.NullMarked;
