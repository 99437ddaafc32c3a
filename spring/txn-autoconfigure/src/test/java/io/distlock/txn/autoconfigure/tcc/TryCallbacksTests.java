package io.distlock.txn.autoconfigure.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.OptionalLibrary;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.Fence;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

@ExtendWith(OutputCaptureExtension.class)
class TryCallbacksTests {

    private final List<Object> received = new ArrayList<>();
    private Runnable insideTry = () -> {};

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DataSourceTransactionManagerAutoConfiguration.class,
                    TransactionAutoConfiguration.class,
                    DistributedTransactionAutoConfiguration.class,
                    DistributedTransactionAdviceAutoConfiguration.class,
                    DistributedTransactionTccAutoConfiguration.class))
            .withBean(DataSource.class, () -> JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID(), "sa", ""))
            .withBean("stock", Stock.class, () -> new Stock(() -> insideTry.run()))
            .withBean("payment", Payment.class, () -> new Payment(() -> insideTry.run()))
            .withBean(Listeners.class, () -> new Listeners(received))
            .withPropertyValues("distlock.txn.log.type=memory", "distlock.txn.log.memory.allowed=true");

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.distlock.problems");

    @BeforeEach
    void enableWarnings() {
        logger.setLevel(Level.WARN);
    }

    @AfterEach
    void restoreLevel() {
        logger.setLevel(null);
    }

    @Test
    void acceptedListenerWarnsOnceAndStillRuns(CapturedOutput output) {
        runner.withPropertyValues("distlock.diagnostics.warn=tcc.callback-in-try")
                .run(context -> {
                    insideTry = () -> context.publishEvent("reserved");

                    transact(context, context.getBean(Stock.class)::reserve);
                    transact(context, context.getBean(Stock.class)::reserve);

                    assertThat(received).hasSize(2);
                    assertThat(output.getAll())
                            .containsOnlyOnce(TccProblem.CALLBACK_IN_TRY.tag())
                            .contains("Stock.reserve", "Listeners.after", "@Confirm");
                });
    }

    @Test
    void callbackThatCannotBeInspectedDoesNotFailTheTry() {
        runner.run(context -> {
            insideTry = () -> TransactionSynchronizationManager.registerSynchronization(
                    OptionalLibrary.missingFrom(Uninspectable.class, TransactionSynchronization.class));

            transact(context, context.getBean(Stock.class)::reserve);
        });
    }

    @Test
    void tryIsRejectedBeforeTheCallbackRuns() {
        runner.run(context -> {
            insideTry =
                    () -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCommit() {
                            received.add("sent");
                        }
                    });

            assertThatThrownBy(() -> transact(context, context.getBean(Stock.class)::reserve))
                    .hasMessageContainingAll(TccProblem.CALLBACK_IN_TRY.tag(), "Stock.reserve");

            assertThat(received).isEmpty();
        });
    }

    @Test
    void callerListenersBeforeCommitListenersAndResourceCleanupAreAccepted() {
        runner.run(context -> {
            insideTry = () -> {
                context.publishEvent(1);
                new JdbcTemplate(new DriverManagerDataSource("jdbc:h2:mem:")).execute("SELECT 1");
            };

            transact(context, () -> {
                context.publishEvent("ordered");
                context.getBean(Stock.class).reserve();
            });

            assertThat(received).containsExactly(1, "ordered");
        });
    }

    @Test
    void listenerOfAnIntentTryWaitsForTheGlobalOutcome() {
        runner.run(context -> {
            insideTry = () -> context.publishEvent("charged");

            transact(context, () -> {
                context.getBean(Payment.class).reserve();
                assertThat(received).isEmpty();
            });

            assertThat(received).containsExactly("charged");
        });
    }

    private static void transact(ApplicationContext context, Runnable work) throws Exception {
        context.getBean(TransactionCoordinator.class).execute(TransactionOptions.of("order"), () -> {
            work.run();
            return true;
        });
    }

    record Listeners(List<Object> received) {

        @TransactionalEventListener
        void after(String event) {
            received.add(event);
        }

        @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
        void before(Integer event) {
            received.add(event);
        }
    }

    abstract static class Participant {

        private final Runnable work;

        Participant(Runnable work) {
            this.work = work;
        }

        @Try
        public void reserve() {
            work.run();
        }

        @Confirm
        public void confirm() {}

        @Cancel
        public void cancel() {}
    }

    @TccParticipant("stock")
    static class Stock extends Participant {

        Stock(Runnable work) {
            super(work);
        }
    }

    @TccParticipant(name = "payment", fence = Fence.INTENT)
    static class Payment extends Participant {

        Payment(Runnable work) {
            super(work);
        }
    }

    public static class Uninspectable implements TransactionSynchronization {

        void use(OptionalLibrary library) {}
    }
}
