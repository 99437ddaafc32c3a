/** The work of called services: handlers, repeated calls, retries and lock waits. */
@NullMarked
package io.distlock.microservices.calls;

import org.jspecify.annotations.NullMarked;
