/**
 * Runs the application in {@code src/test/applications} in each setup that the manual claims. Every service is a Maven project with only its own
 * dependencies, and no test changes a time or timeout of distlock.
 */
@NullMarked
package io.distlock.defaults;

import org.jspecify.annotations.NullMarked;
