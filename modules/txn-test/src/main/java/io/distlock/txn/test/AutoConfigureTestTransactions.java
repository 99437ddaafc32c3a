package io.distlock.txn.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.transaction.annotation.Transactional;

/**
 * Runs each test in a distributed transaction that is rolled back at its end, as {@link Transactional} does it with a local one. Methods
 * with {@link io.distlock.txn.DistributedTransaction} and local work take part in it, and the test sees what they have written:
 *
 * <pre>{@code
 * @SpringBootTest
 * @AutoConfigureTestTransactions
 * class OrdersTests {
 *
 *     @Test
 *     void orderIsWritten() {
 *         orders.order("apple", 3);
 *
 *         assertThat(jdbc.queryForObject("SELECT count(*) FROM orders", Integer.class)).isEqualTo(1);
 *     }
 * }
 * }</pre>
 *
 * <p>With Spring's {@code @Commit} a test commits. Participants commit their tries at once, and cancel them at
 * the end; so they do not see what the test itself has written and not committed.
 *
 * <p>If {@code distlock.txn.services} is set, the service runs alone. Its calls carry no transaction, so it needs no secret, and mocks or
 * HTTP stubs can replace other services. If H2 is on the classpath, an in-memory database replaces {@code spring.datasource.url}. The test's
 * own properties take precedence, and {@code spring.test.database.replace=none} keeps the configured database.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ImportAutoConfiguration
@Transactional(TestTransactionsAutoConfiguration.MANAGER)
public @interface AutoConfigureTestTransactions {}
