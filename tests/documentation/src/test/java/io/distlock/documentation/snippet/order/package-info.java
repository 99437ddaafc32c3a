/** The calling service of the guides, and the steps in which they change it. */
@NullMarked
package io.distlock.documentation.snippet.order;

import org.jspecify.annotations.NullMarked;
