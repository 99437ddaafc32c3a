/** The application of first-lock.md. */
@NullMarked
package io.distlock.documentation.snippet.firstlock;

import org.jspecify.annotations.NullMarked;
