package io.distlock.txn.autoconfigure.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.ServiceDatabase;
import io.distlock.txn.autoconfigure.VisibleWarnings;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import io.distlock.txn.autoconfigure.jdbc.DistributedTransactionJdbcAutoConfiguration;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.IntConsumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.NestedTransactionNotSupportedException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.TransactionOperations;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Uses of the transaction manager that it reports or rejects. */
class DistributedTransactionManagerTests {

    private final ServiceDatabase database =
            new ServiceDatabase("h2", "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DistributedTransactionAutoConfiguration.class,
                    DistributedTransactionAdviceAutoConfiguration.class,
                    DistributedTransactionJdbcAutoConfiguration.class))
            .withPropertyValues("distlock.txn.log.type=memory", "distlock.txn.log.memory.allowed=true");

    @Test
    void nestedPropagationIsRejected() {
        runner.run(context -> assertThatExceptionOfType(NestedTransactionNotSupportedException.class)
                .isThrownBy(() -> distributed(context, TransactionDefinition.PROPAGATION_NESTED, () -> {}))
                .withMessageContaining(TransactionProblem.NESTED.tag()));
    }

    @Test
    void methodWithAnotherLogCannotJoin() {
        runner.withBean(DataSource.class, database::dataSource)
                .withBean(Billing.class)
                .run(context -> assertThatExceptionOfType(IllegalTransactionStateException.class)
                        .isThrownBy(() -> distributed(
                                context,
                                TransactionDefinition.PROPAGATION_REQUIRED,
                                context.getBean(Billing.class)::bill))
                        .withMessageContainingAll(TransactionProblem.OTHER_DECISION_LOG.tag(), "'jdbc'", "'memory'"));
    }

    @Test
    void entityManagerThatDoesNotJoinJtaCausesARollback() {
        EntityManager target = mock(EntityManager.class);
        EntityManagerFactory factory = mock(EntityManagerFactory.class);
        when(factory.createEntityManager()).thenReturn(target);
        EntityManager shared = SharedEntityManagerCreator.createSharedEntityManager(factory);

        runner.withPropertyValues("distlock.txn.xa.enabled=true")
                .run(context -> assertThatExceptionOfType(UnexpectedRollbackException.class)
                        .isThrownBy(() -> distributed(
                                context, TransactionDefinition.PROPAGATION_REQUIRED, () -> shared.persist("order")))
                        .withMessageContaining(TransactionProblem.ENTITY_MANAGER_OUTSIDE_TRANSACTION.tag()));
    }

    @Test
    @ExtendWith({OutputCaptureExtension.class, VisibleWarnings.class})
    void newTransactionInsideALocalOneOnlyWarnsInAListedService(CapturedOutput output) {
        database.instance()
                .withPropertyValues("distlock.txn.services=" + ServiceDatabase.SERVICE)
                .run(context -> context.getBean(TransactionOperations.class)
                        .executeWithoutResult(status ->
                                distributed(context, TransactionDefinition.PROPAGATION_REQUIRES_NEW, () -> {})));

        assertThat(output)
                .containsOnlyOnce(TransactionProblem.NEW_INSIDE_LOCAL_TRANSACTION.tag())
                .contains("distlock.diagnostics.ignore");
    }

    @Test
    void remedyInsideTheTransactionOfAFrameworkWorksInAListedService() {
        database.instance()
                .withPropertyValues("distlock.txn.services=" + ServiceDatabase.SERVICE)
                .run(context -> context.getBean(TransactionOperations.class).executeWithoutResult(chunk -> {
                    assertThatException()
                            .isThrownBy(
                                    () -> distributed(context, TransactionDefinition.PROPAGATION_REQUIRED, () -> {}))
                            .withMessageContainingAll("Spring Batch", "REQUIRES_NEW", "idempotent");

                    distributed(context, TransactionDefinition.PROPAGATION_REQUIRES_NEW, () -> {});
                }));
    }

    @Test
    void notSupportedAlsoLeavesTheTransactionOfAFramework() {
        database.instance()
                .run(context -> context.getBean(TransactionOperations.class).executeWithoutResult(chunk -> {
                    Runnable writer = () -> distributed(context, TransactionDefinition.PROPAGATION_REQUIRED, () -> {});
                    assertThatException()
                            .isThrownBy(writer::run)
                            .withMessageContainingAll("Spring Batch", "REQUIRES_NEW");

                    TransactionTemplate suspending =
                            new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
                    suspending.setPropagationBehavior(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
                    suspending.executeWithoutResult(status -> writer.run());
                }));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ServiceDatabase.SERVICE})
    void callbacksAfterALocalCommitCanBeginATransaction(String services) {
        List<String> failures = new ArrayList<>();
        database.jdbc().execute("CREATE TABLE shipment (id INT)");
        database.instance()
                .withPropertyValues("distlock.txn.services=" + services)
                .run(context -> {
                    TransactionTemplate own =
                            new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
                    own.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
                    IntConsumer ship = id -> distributed(
                            context, TransactionDefinition.PROPAGATION_REQUIRED, () -> new TransactionTemplate(
                                            context.getBean(PlatformTransactionManager.class))
                                    .executeWithoutResult(status -> new JdbcTemplate(context.getBean(DataSource.class))
                                            .update("INSERT INTO shipment VALUES (?)", id)));

                    own.executeWithoutResult(order ->
                            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                                @Override
                                public void afterCommit() {
                                    ship.accept(1);
                                }

                                @Override
                                public void afterCompletion(int status) {
                                    ship.accept(2);
                                    ship.accept(3);
                                    try {
                                        distributed(context, TransactionDefinition.PROPAGATION_REQUIRED, () -> {
                                            ship.accept(4);
                                            throw new IllegalStateException("declined");
                                        });
                                    } catch (IllegalStateException e) {
                                        failures.add(e.getMessage());
                                    }
                                    own.executeWithoutResult(listener -> ship.accept(5));
                                }
                            }));
                });

        assertThat(database.jdbc().queryForList("SELECT id FROM shipment", Integer.class))
                .containsExactlyInAnyOrder(1, 2, 3, 5);
        assertThat(failures).containsExactly("declined");
    }

    private static void distributed(ApplicationContext context, int propagation, Runnable work) {
        TransactionTemplate template = new TransactionTemplate(
                context.getBean(SpringTransactionCoordinator.class).manager());
        template.setPropagationBehavior(propagation);
        template.executeWithoutResult(status -> work.run());
    }

    static class Billing {

        @DistributedTransaction(log = "jdbc")
        public void bill() {}
    }
}
