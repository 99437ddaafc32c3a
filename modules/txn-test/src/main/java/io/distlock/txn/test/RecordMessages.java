package io.distlock.txn.test;

import io.distlock.txn.messaging.TransactionalMessages;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Replaces {@link TransactionalMessages} with a recorder, so that a test needs no broker, template or message table. Inject {@link
 * RecordedMessages} to see what the application has sent:
 *
 * <pre>{@code
 * @SpringBootTest
 * @RecordMessages
 * class CheckoutTests {
 *
 *     @Test
 *     void orderIsAnnounced(@Autowired Checkout checkout, @Autowired RecordedMessages messages) {
 *         checkout.order("tea", 3);
 *
 *         assertThat(messages.committed()).containsExactly(KafkaMessage.of("orders", "tea", new OrderPlaced("tea", 3)));
 *     }
 * }
 * }</pre>
 *
 * <p>Messages follow the outcome of their transaction, but are neither serialized nor delivered. Each test starts with an empty record.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
public @interface RecordMessages {}
