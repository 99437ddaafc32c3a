package io.distlock.txn.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.OutgoingMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.transaction.AfterTransaction;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** An application that enables messages, without a broker or its library. */
@Tag("slow")
@TestPropertySource(
        properties = {
            "distlock.txn.messages.enabled=true",
            // JPA's transaction manager has no savepoints
            "spring.autoconfigure.exclude=org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration",
            "spring.data.jpa.repositories.enabled=false"
        })
@SpringBootTest
@RecordMessages
class RecordMessagesTests {

    @Autowired
    private Checkout checkout;

    @Autowired
    private RecordedMessages messages;

    @Test
    void orderIsAnnounced() {
        checkout.order("tea", 3);

        assertThat(messages.committed()).containsExactly(KafkaMessage.of("orders", "tea", new OrderPlaced("tea", 3)));
    }

    @Test
    void messageNeedsAWritableTransaction(@Autowired TransactionalMessages sender, @Autowired Transactions in) {
        assertThatIllegalStateException().isThrownBy(() -> sender.send(message("none")));
        assertThatIllegalStateException().isThrownBy(() -> in.readOnly(() -> sender.send(message("reading"))));
    }

    private static OutgoingMessage message(String text) {
        return KafkaMessage.of("orders", text);
    }

    /** The cases that depend on how local transactions join distributed ones. */
    abstract static class OutcomeContract {

        @Autowired
        private Transactions in;

        @Autowired
        private Step step;

        @Autowired
        private TransactionalMessages sender;

        @Autowired
        private RecordedMessages messages;

        @Test
        void messageIsUncommittedUntilItsTransactionCommits() {
            in.distributed(() -> {
                in.plain(() -> send("joined"));
                step.apply("tried");
                assertThat(messages.committed()).isEmpty();
                assertThat(messages.uncommitted()).hasSize(2);
            });
            in.plain(() -> send("plain"));

            assertThat(messages.committed()).containsExactly(message("joined"), message("tried"), message("plain"));
            assertThat(messages.uncommitted()).isEmpty();
        }

        @Test
        void rollbackLeavesOnlyTheMessagesOfIndependentTransactions() {
            assertThatIllegalStateException()
                    .isThrownBy(() -> in.distributed(() -> {
                        step.apply("tried");
                        in.plain(() -> {
                            send("joined");
                            in.independent(() -> send("independent"));
                        });
                        sendAndFail("distributed");
                    }))
                    .withMessage("failed");
            assertThatIllegalStateException().isThrownBy(() -> in.plain(() -> sendAndFail("plain")));

            assertThat(messages.committed()).containsExactly(message("independent"));
            assertThat(messages.uncommitted()).isEmpty();
        }

        @Test
        void rollbackToASavepointWithdrawsOnlyTheLaterMessages() {
            Runnable work = () -> {
                send("before");
                assertThatIllegalStateException().isThrownBy(() -> in.nested(() -> sendAndFail("nested")));
            };

            in.plain(work);
            in.distributed(() -> in.plain(work));

            assertThat(messages.committed()).containsExactly(message("before"), message("before"));
        }

        @Test
        void messageOfAListenerIsCommitted() {
            Runnable work =
                    () -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCompletion(int status) {
                            send("late");
                        }
                    });

            in.plain(work);
            in.distributed(work);

            assertThat(messages.committed()).containsExactly(message("late"), message("late"));
        }

        private void send(String text) {
            sender.send(message(text));
        }

        private void sendAndFail(String text) {
            send(text);
            throw new IllegalStateException("failed");
        }
    }

    @Nested
    class OneService extends OutcomeContract {}

    @Nested
    @TestPropertySource(
            properties = {
                "spring.application.name=order",
                "distlock.txn.services=order",
                "distlock.txn.http.enabled=false"
            })
    class ListedServices extends OutcomeContract {}

    @Nested
    @AutoConfigureTestTransactions
    class InTestTransaction {

        @AfterTransaction
        void nothingIsLeft(@Autowired RecordedMessages recorded) {
            assertThat(recorded.committed()).isEmpty();
            assertThat(recorded.uncommitted()).isEmpty();
        }

        @Test
        void messageStaysUncommitted(@Autowired Checkout service, @Autowired RecordedMessages recorded) {
            service.order("tea", 3);

            assertThat(recorded.uncommitted()).hasSize(1);
        }
    }

    record OrderPlaced(String sku, int pieces) {}

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({Checkout.class, Transactions.class, Step.class})
    static class Application {}

    static class Checkout {

        private final TransactionalMessages messages;

        Checkout(TransactionalMessages messages) {
            this.messages = messages;
        }

        @Transactional
        public void order(String sku, int pieces) {
            messages.send(KafkaMessage.of("orders", sku, new OrderPlaced(sku, pieces)));
        }
    }

    static class Transactions {

        @DistributedTransaction
        public void distributed(Runnable work) {
            work.run();
        }

        @Transactional
        public void plain(Runnable work) {
            work.run();
        }

        @Transactional(readOnly = true)
        public void readOnly(Runnable work) {
            work.run();
        }

        @Transactional(propagation = Propagation.NESTED)
        public void nested(Runnable work) {
            work.run();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void independent(Runnable work) {
            work.run();
        }
    }

    @TccParticipant("step")
    static class Step {

        private final TransactionalMessages messages;

        Step(TransactionalMessages messages) {
            this.messages = messages;
        }

        @Try(compensating = true)
        public void apply(String text) {
            messages.send(message(text));
        }

        @Cancel
        public void undo(String text) {}
    }
}
