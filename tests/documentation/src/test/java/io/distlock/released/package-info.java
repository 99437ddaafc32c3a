/** Compares the working tree with what the user docs of the last release show: API, properties, endpoints, meters, problems and artifacts. */
@NullMarked
package io.distlock.released;

import org.jspecify.annotations.NullMarked;
