/** Application code on joined connections: JPA, caches, callbacks and session state. */
@NullMarked
package io.distlock.microservices.joined;

import org.jspecify.annotations.NullMarked;
