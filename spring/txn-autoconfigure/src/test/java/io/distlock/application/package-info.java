/** Test classes that must count as an application's, which those in distlock's own packages do not. */
@NullMarked
package io.distlock.application;

import org.jspecify.annotations.NullMarked;
