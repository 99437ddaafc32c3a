/** The test of testing.md, and enough of the order service to run it. */
@NullMarked
package io.distlock.documentation.snippet.testing;

import org.jspecify.annotations.NullMarked;
