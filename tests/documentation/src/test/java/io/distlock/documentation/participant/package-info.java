/** An example of a custom transaction participant, with its tests. */
@NullMarked
package io.distlock.documentation.participant;

import org.jspecify.annotations.NullMarked;
