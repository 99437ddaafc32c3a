/**
 * The problems of each feature. The manual's page of problems is generated from these enums: the first sentence of a constant's Javadoc is
 * the cause, the rest of that paragraph is the consequence, and a second paragraph adds to the remedy. An ID is API, and is never reused.
 *
 * <p>Internal: all of it may change, apart from the IDs.
 */
@NullMarked
package io.distlock.diagnostics.catalog;

import org.jspecify.annotations.NullMarked;
