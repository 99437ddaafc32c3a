/** Compares seeded random programs in a distributed transaction with the same programs in an application without distlock. The package is outside {@code io.distlock.microservices}, whose applications would scan its entities. */
@NullMarked
package io.distlock.generated;

import org.jspecify.annotations.NullMarked;
