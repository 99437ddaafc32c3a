/** A test with mocked services, as testing.md describes it, and enough of the order service to run it. */
@NullMarked
package io.distlock.documentation.snippet.testing;

import org.jspecify.annotations.NullMarked;
