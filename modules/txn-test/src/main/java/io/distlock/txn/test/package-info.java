/**
 * Distributed transactions and transactional messages in the tests of Spring Boot applications.
 *
 * <p>API: {@link AutoConfigureTestTransactions}, {@link RecordMessages}, {@link RecordedMessages}; the rest may change.
 */
@NullMarked
package io.distlock.txn.test;

import org.jspecify.annotations.NullMarked;
