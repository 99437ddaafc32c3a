/** The called service of the guides, and the steps in which they change it. */
@NullMarked
package io.distlock.documentation.snippet.stock;

import org.jspecify.annotations.NullMarked;
