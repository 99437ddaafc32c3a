/** Generated JPA models and requests, which must give the same result with a lock as without it. It uses only distlock's public API. */
@NullMarked
package io.distlock.sameness;

import org.jspecify.annotations.NullMarked;
