/** Tests of {@code writesTo}, with each known way in which a call goes missing. */
@NullMarked
package io.distlock.microservices.writes;

import org.jspecify.annotations.NullMarked;
